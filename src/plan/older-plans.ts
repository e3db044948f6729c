// Keeps plans from older versions runnable. They lack the `lock` field, and steps that were added since.
import type { Action } from './actions.ts'
import type { Check } from './checks.ts'
import { flattenPart, type Gate, type LanePart, type Plan, type PlanPart, type Step } from './types.ts'

// Redeclared to avoid an import cycle: dcos-plan.ts needs this file to read a plan.
type DcosPlan = Plan<Action, Check>
type DcosPart = PlanPart<Action, Check>
type PartName = Action['do'] | Check['ask']

/**
 * The actions that newer versions added to runbooks whose plans can be saved. Each row has the actions of one feature,
 * and the checks that can't pass without them. Other new gates need no row, since they are always checked.
 */
const additions: readonly (readonly PartName[])[] = [
  // Added in 0.4.0.
  ['put-group', 'remove-group'],
  // Added in 0.5.0.
  ['protect-served-files'],
  ['take-second-backup'],
  ['copy-backup'],
  // Added in 0.6.0. A trial starts a server, and so is more than a question.
  ['members-can-start', 'same-server'],
  ['restore-etcd-v2-keys', 'restart-calico', 'calico-network'],
  // Added in 0.8.0.
  ['stop-empty-server'],
]

/** Returns the new plan without the added features that the saved plan lacks, because nobody approved them. */
export function omitStepsNewerThanSavedPlan(savedPlan: DcosPlan, newPlan: DcosPlan, rows = additions): DcosPlan {
  // No row is newer than the field `release`.
  if (savedPlan.release !== undefined) return newPlan
  const savedPartNames = listActionAndCheckNames(savedPlan)
  const omittedNames = new Set(rows.filter(addedNames => !addedNames.some(name => savedPartNames.has(name))).flat())
  const isPartKept = (stepOrGate: Step<Action> | Gate<Check>) => !omittedNames.has(getName(stepOrGate))
  const pruneLanePart = (lanePart: LanePart<Action, Check>): readonly LanePart<Action, Check>[] => {
    if (lanePart.kind !== 'during') return isPartKept(lanePart) ? [lanePart] : []
    const keptInnerParts = lanePart.parts.filter(isPartKept)
    return isPartKept(lanePart.open) ? [{ ...lanePart, parts: keptInnerParts }] : keptInnerParts
  }
  const pruneTopLevelPart = (part: DcosPart): readonly DcosPart[] => {
    if (part.kind !== 'rolling') return pruneLanePart(part)
    const prunedLanes = part.lanes.map(lane => ({ ...lane, parts: lane.parts.flatMap(pruneLanePart) }))
    return losesAllSteps([part], [{ ...part, lanes: prunedLanes }]) ? [] : [{ ...part, lanes: prunedLanes }]
  }
  const stages = newPlan.stages.flatMap(stage => {
    const keptParts = stage.parts.flatMap(pruneTopLevelPart)
    return keptParts.length === 0 || losesAllSteps(stage.parts, keptParts) ? [] : [{ ...stage, parts: keptParts }]
  })
  const omitted = newPlan.stages.flatMap((stage): readonly { readonly title: string }[] =>
    stages.some(({ id }) => id === stage.id)
      ? stage.parts.filter(part => part.kind === 'step' && part.optional && !isPartKept(part))
      : [stage],
  )
  const notes = [
    ...new Set(omitted.map(({ title }) => `Not done, because an earlier version made the plan: ${title}.`)),
  ]
  return { ...newPlan, stages, ...(notes.length > 0 && { reportNotes: [...(newPlan.reportNotes ?? []), ...notes] }) }
}

/** Returns the actions and checks that occur anywhere in the plan. */
export const listActionAndCheckNames = ({ stages }: DcosPlan): ReadonlySet<PartName> =>
  new Set(stages.flatMap(({ parts }) => parts.flatMap(flattenPart)).map(getName))

const getName = (part: Step<Action> | Gate<Check>): PartName => (part.kind === 'step' ? part.action.do : part.check.ask)

/**
 * Returns true if a stage or `rolling` had steps and now has none. It was then added as a whole, so its gates are
 * dropped too.
 */
function losesAllSteps(oldParts: readonly DcosPart[], newParts: readonly DcosPart[]): boolean {
  const hasSteps = (parts: readonly DcosPart[]) => parts.flatMap(flattenPart).some(({ kind }) => kind === 'step')
  return hasSteps(oldParts) && !hasSteps(newParts)
}
