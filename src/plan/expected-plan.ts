// Decides whether a plan stays within a saved one: that of `--expect-plan`, `upgrade FILE` or `restore FILE`.

import { formatCount } from '../base/text/format.ts'
import { listAddedFields, listPlanDifferences } from './compare.ts'
import type { DcosPlan } from './dcos-plan.ts'
import { type Loss, listLargerLosses } from './losses.ts'
import { hookNames, isAccepted, listChecks, listSteps } from './types.ts'

/** A plan from a file. */
export interface ApprovedPlan extends DcosPlan {
  /** Set if its release did not record warnings as losses, nor these others. */
  readonly unrecorded?: { readonly losses: readonly string[]; readonly mostOthers?: true }
}

export interface PlanFlags {
  readonly plan?: boolean | undefined
  /** The file to save the plan to. */
  readonly out?: string | undefined
  /** The file with the plan that was approved. */
  readonly 'expect-plan'?: string | undefined
}

/** A plan that is only shown may name the risks that a run must accept. One that is saved or compared accepts them. */
export const isOnlyShown = (flags: PlanFlags): boolean =>
  flags.plan === true && flags.out === undefined && flags['expect-plan'] === undefined

/** Describes what the new plan does otherwise, and what more it loses. It may accept less, and for other reasons. */
export function listDeviations(expectedPlan: ApprovedPlan, newPlan: DcosPlan): readonly string[] {
  if (expectedPlan.runbook !== newPlan.runbook) return [`it is the plan of another command: ${expectedPlan.title}`]
  const expectedActions = new Map(listSteps(expectedPlan).map(({ id, action }) => [id, action]))
  return [
    ...listPlanDifferences({ ...expectedPlan, accepted: newPlan.accepted }, newPlan),
    ...listSteps(newPlan).flatMap(({ id, action }) => listAddedFields(id, expectedActions.get(id), action)),
    ...newPlan.accepted
      .filter(({ what }) => !isAccepted(expectedPlan.accepted, what))
      .map(({ what }) => `--accept ${what} is not in the plan`),
    ...listUnapproved(expectedPlan, newPlan, true),
  ]
}

/**
 * Describes where the new plan loses more than the saved one, or lacks its planned stops or its hooks. What the saved
 * plan's release could not record is not compared.
 * @param hasCounts it is known to have recorded the losses that are only counted
 */
export function listUnapproved(saved: ApprovedPlan, fresh: DcosPlan, hasCounts = false): readonly string[] {
  const taskLosses = [...listNewOutages(saved, fresh), ...listNewTaskLosses(saved, fresh)]
  const approved = listLosses(saved)
  const wasRecorded = ({ what, items, isUnknown, isWarning }: Loss): boolean => {
    if (!saved.unrecorded || approved.some(other => other.what === what)) return true
    if (isWarning || saved.unrecorded.losses.includes(what)) return false
    return !saved.unrecorded.mostOthers || (hasCounts && !items && !isUnknown && !what.startsWith('--accept'))
  }
  const acceptedByBoth = fresh.accepted.filter(({ what }) => isAccepted(saved.accepted, what))
  return [
    ...taskLosses,
    // The checks name the same tasks more exactly.
    ...listLargerLosses(
      approved,
      listLosses({ ...fresh, accepted: taskLosses.length > 0 ? [] : acceptedByBoth }).filter(wasRecorded),
    ),
    ...(saved.plannedStops ?? [])
      .filter(({ after }) => !fresh.plannedStops?.some(stop => stop.after === after))
      .map(({ after }) => `--pause-after ${after} is in the plan, and would not be now`),
    ...listNewExcuses(saved, fresh),
    ...hookNames.flatMap(name => {
      const [before, now = 'nothing'] = [saved.hooks?.[name], fresh.hooks?.[name]]
      return before === undefined || before === now
        ? []
        : `hooks.${name} runs ${before} in the plan, and would run ${now} now`
    }),
  ]
}

function listNewExcuses({ watched: saved }: DcosPlan, { watched: fresh }: DcosPlan): readonly string[] {
  if (!saved || !fresh) return []
  const [before, now] = [new Map(Object.entries(saved.frameworks)), new Map(Object.entries(fresh.frameworks))]
  return [
    ...[...new Set([...before.keys(), ...now.keys()])]
      .filter(
        name => before.get(name) !== now.get(name) && before.get(name) !== 'may-end' && now.get(name) !== 'must-return',
      )
      .map(name => `upgrade.frameworks waits for tasks of ${name} in the plan, and would wait for fewer now`),
    ...fresh.ignoredGroups.flatMap(group =>
      saved.ignoredGroups.includes(group) ? [] : `upgrade.ignoredGroups does not have ${group} in the plan`,
    ),
  ]
}

/** Returns a sentence about what `listUnapproved` has left out. */
export function describeUncompared({ release, unrecorded }: ApprovedPlan): string | undefined {
  if (!unrecorded) return undefined
  return unrecorded.mostOthers
    ? "An early release saved this plan. It has no window, and most of its losses and its hooks' programs were not compared."
    : `dcosctl ${release} saved this plan, so losses without names or numbers were not compared.`
}

export const listLosses = ({ notes, accepted }: DcosPlan): readonly Loss[] =>
  [...notes, ...accepted].flatMap(({ losses = [] }) => losses)

/** Returns the services that may lose more than they can spare. */
const listOutages = (plan: DcosPlan): ReadonlySet<string> =>
  new Set(
    listChecks(plan).flatMap(check =>
      check.type === 'may-go-down' ? [...(check.named ?? []), ...(check.covered ?? [])] : [],
    ),
  )

function listNewOutages(expectedPlan: DcosPlan, newPlan: DcosPlan): readonly string[] {
  const expected = listOutages(expectedPlan)
  return [...listOutages(newPlan)]
    .filter(name => !expected.has(name))
    .map(name => `the outage of ${name} is not in the plan`)
}

/** A task that starts again elsewhere gets another UUID. What stands before that names its app or pod. */
const getTaskName = (taskId: string): string =>
  taskId.replace(/[._-]*(instance-)?[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}.*/, '') || taskId

function summarizeTaskLosses(plan: DcosPlan) {
  const checks = listChecks(plan).flatMap(check =>
    check.type === 'may-go-down' && check.stop.kind === 'restart' ? check.stop : [],
  )
  const tasks = checks.flatMap(({ accepted }) =>
    accepted.flatMap(({ framework, ids }) => ids.map(id => ({ framework, id }))),
  )
  return {
    tasksByName: Map.groupBy(tasks, ({ framework, id }) => `${getTaskName(id)} of framework ${framework}`),
    /** Any task of these may end. */
    frameworks: new Set(checks.flatMap(({ acceptedFrameworks }) => acceptedFrameworks)),
  }
}

function listNewTaskLosses(expectedPlan: DcosPlan, newPlan: DcosPlan): readonly string[] {
  const expected = summarizeTaskLosses(expectedPlan)
  const { tasksByName, frameworks } = summarizeTaskLosses(newPlan)
  return [
    ...[...frameworks]
      .filter(framework => !expected.frameworks.has(framework))
      .map(framework => `the end of later tasks of framework ${framework} is not in the plan`),
    ...[...tasksByName].flatMap(([name, tasks]) => {
      const expectedCount = expected.tasksByName.get(name)?.length ?? 0
      return tasks.length <= expectedCount || tasks.every(({ framework }) => expected.frameworks.has(framework))
        ? []
        : `${name} loses ${formatCount(expectedCount, 'task')} in the plan, and would lose ${tasks.length} now`
    }),
  ]
}
