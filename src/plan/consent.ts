// Compares what a plan loses with what the operator has accepted. Pure.
//
// A planner only puts `riskNote(risk)` into its plan. `applyConsent` settles those notes, for every command.

import { type DcosctlError, refusedError } from '../base/errors.ts'
import { getRiskKind } from '../base/risk-names.ts'
import { sortNaturally } from '../base/text/format.ts'
import {
  type CommandValue,
  changeSuggestedCommand,
  fromSuggestionValue,
  getSuggestedArgs,
  type ShellCommand,
  type Suggestion,
  shell,
  splitCommand,
  suggest,
  uniqueSuggestions,
} from '../base/text/suggestion.ts'
import { isOnlyShown, type PlanFlags } from './expected-plan.ts'
import { formatListNote, type NotedRisk, type PlanNote } from './notes.ts'
import { appOutageRisk, withExtent } from './risks.ts'
import type { Acceptance, Plan } from './types.ts'
import { keepVolumesFlag, loseVolumesRisk } from './volumes.ts'

export interface ConsentFlags extends PlanFlags {
  readonly accept?: readonly string[] | undefined
  readonly reason?: string | undefined
  /** Those of a saved plan, or of the run that is rolled back, with their own reasons. */
  readonly accepted?: readonly Acceptance[] | undefined
}

type RiskNote = PlanNote & { readonly risk: NotedRisk }
type WithRisks = Pick<Plan, 'notes' | 'accepted'>

/**
 * Returns the plan with an acceptance for each of its risks. A plan that is only shown keeps the risks that have none.
 * Applying it again changes nothing.
 * @param by the operator
 * @throws DcosctlError REFUSED, once for all risks that are not accepted
 */
export function applyConsent<P extends WithRisks>(plan: P, flags: ConsentFlags, by: string): P {
  const given = listAcceptances([...plan.accepted, ...(flags.accepted ?? [])], flags, by)
  const risks = listOpenRisks(plan).map(({ risk }) => risk)
  const accepted = given.flatMap(acceptance => {
    const covered = risks.filter(risk => covers(acceptance, risk))
    const own = plan.accepted.filter(({ what }) => what === acceptance.what)
    // The run's gates read such a name, and by then the service may be in the way.
    const namesService = acceptance.what.startsWith(`${appOutageRisk}:`)
    if (covered.length === 0) return own.length === 0 && namesService ? withExtent(acceptance) : own
    const { losses, ...consent } = withExtent(acceptance, ...covered)
    const others = own
      .flatMap(each => each.losses ?? [])
      .filter(loss => !losses.some(noted => JSON.stringify(noted) === JSON.stringify(loss)))
    return { ...consent, losses: [...others, ...losses] }
  })
  const notes = sortRiskNotes(plan.notes).map(({ risk, ...note }) =>
    !risk || given.some(acceptance => covers(acceptance, risk)) ? note : { ...note, risk },
  )
  const settled = { ...plan, notes, accepted }
  if (listOpenRisks(settled).length > 0 && !isOnlyShown(flags)) throw notAcceptedError(settled, flags)
  return settled
}

/** After `applyConsent`, these are the risks that nobody has accepted. */
const listOpenRisks = ({ notes }: Pick<Plan, 'notes'>): readonly RiskNote[] =>
  notes.filter((note): note is RiskNote => note.risk !== undefined)

export const listMissingAcceptances = (plan: Pick<Plan, 'notes'>): readonly string[] => [
  ...new Set(listOpenRisks(plan).map(({ risk }) => risk.name)),
]

/** Returns the ways around the open risks, and last the flags that accept them all. */
export function listWaysOn(plan: WithRisks, hasReason = false): readonly Suggestion[] {
  const names = listMissingAcceptances(plan)
  if (names.length === 0) return []

  const ways = listOpenRisks(plan).flatMap(({ risk }) => risk.ways?.map(fromSuggestionValue) ?? [])
  const flags = formatAcceptances(names, hasReason)
  return [
    ...uniqueSuggestions(ways.map(way => completeKeepVolumes(way, plan, hasReason))),
    names.includes(loseVolumesRisk)
      ? suggest`to go on, and lose the data, add:  ${flags}`
      : suggest`if you accept that, add:  ${flags}`,
  ]
}

const formatAcceptances = (names: readonly CommandValue[], hasReason: boolean): ShellCommand =>
  shell`${names.map(name => shell`--accept ${name}`)} ${hasReason || names.length === 0 ? [] : shell`--reason '…'`}`

/** The way that keeps volumes names the risks that it brings. It also needs those that the plan has anyway. */
function completeKeepVolumes(way: Suggestion, plan: WithRisks, hasReason: boolean): Suggestion {
  const [flag, ...rest] = getSuggestedArgs(way)
  if (flag !== keepVolumesFlag) return way

  const accepted = plan.accepted.flatMap(({ what }) => shell`${what}`.args)
  const open = listMissingAcceptances(plan).flatMap(name => shell`${name}`.args)
  const values = new Set([...open, ...rest.filter(arg => arg !== '--accept')])
  const needed = [...values].filter(value => value !== loseVolumesRisk && !accepted.includes(value))
  const { args } = formatAcceptances(needed.map(splitCommand), hasReason)
  return changeSuggestedCommand(way, () => [flag, ...args])
}

const covers = ({ what }: Acceptance, { name, alsoCoveredBy = [] }: NotedRisk): boolean =>
  what === name || alsoCoveredBy.includes(what)

const hasReason = ({ reason = '' }: ConsentFlags): boolean => reason.trim() !== ''

/** Returns one for each name. `--accept` counts only with a reason, unless nothing runs. */
function listAcceptances(earlier: readonly Acceptance[], flags: ConsentFlags, by: string): readonly Acceptance[] {
  const reason = hasReason(flags) ? flags.reason : flags.plan && 'not given yet'
  const all = [...earlier, ...(reason ? (flags.accept ?? []).map(what => ({ what, by, reason })) : [])]
  return all.filter(({ what }, index) => all.findIndex(other => other.what === what) === index)
}

/** Puts the notes of one kind of risk together, in the order of what they name. Other notes keep their places. */
function sortRiskNotes(notes: readonly PlanNote[]): readonly PlanNote[] {
  const getSubject = ({ risk: { extent } }: RiskNote) => (typeof extent === 'object' && extent[0]) || '~'
  const kinds = Map.groupBy(listOpenRisks({ notes }), ({ risk }) => getRiskKind(risk.name))
  const sorted = [...kinds].flatMap(([kind, group]) =>
    kind === appOutageRisk ? sortNaturally(group, getSubject) : group,
  )
  return notes.map(note => (note.risk && sorted.shift()) || note)
}

function notAcceptedError(plan: WithRisks, flags: ConsentFlags): DcosctlError {
  const names = listMissingAcceptances(plan)
  const refusal = refusedError(listOpenRisks(plan).flatMap(formatListNote), ...listWaysOn(plan, hasReason(flags)))
  // No prompt, and no command that is ready to paste, leads to the loss of a volume.
  if (names.includes(loseVolumesRisk)) return refusal
  return refusal.withMissingFlags(...names.map(value => ({ name: 'accept', value })))
}
