// Answers "could this plan start now?" by asking its first checks once. Changes nothing.

import { errorMessage, findErrorSuggestion, refusedError } from '../base/errors.ts'
import { type Suggestion, suggest, uniqueSuggestions } from '../base/text/suggestion.ts'
import { defaultWrapColumns, formatBulletPoints, wrapText } from '../base/text/wrap.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { findNewestBackup } from '../cluster/discovery/newest-backup.ts'
import { describeLockHolder, findLockHolder } from '../cluster/lock/lock-holder.ts'
import { readLockFromFirstServingMember } from '../cluster/lock/session.ts'
import type { RunState } from '../engine/state.ts'
import { findWindowBlocker } from '../engine/window.ts'
import { type Check, getCheckTraits } from '../plan/checks.ts'
import { listMissingAcceptances, listWaysOn } from '../plan/consent.ts'
import type { DcosPlan } from '../plan/dcos-plan.ts'
import { offersOverride } from '../plan/override.ts'
import { getRunbookTraits } from '../plan/runbooks.ts'
import { type CheckVerdict, type Gate, listTopLevelParts } from '../plan/types.ts'
import { gateChecks } from './gates.ts'
import { warnOfCertificateEndInRun } from './login-certificates.ts'

export interface Blocker {
  readonly id: string
  readonly says: string
  readonly remedy: Suggestion | null
}

export interface FirstAnswers {
  readonly blockers: readonly Blocker[]
  /** Of the checks that pass. */
  readonly warnings: readonly string[]
  /** The everyday work that a run would first wait for. */
  readonly waits?: readonly string[]
  /** All ways past a risk that has several. */
  readonly choices?: readonly Suggestion[]
}

/** It is long because, before an upgrade, every node downloads the script. */
const timeoutMs = 10 * 60_000

type Answer = Omit<CheckVerdict, 'wanted'>
type Question = readonly [id: string, title: string, answer: Promise<Answer>]

export const askCheck = <A extends Check['ask']>(
  check: Extract<Check, { ask: A }>,
  ctx: ClusterContext,
  run?: RunState,
): Promise<CheckVerdict> => gateChecks[check.ask](check, ctx, AbortSignal.timeout(timeoutMs), false, run)

/** Returns the gates of the first stage that stand before any step. */
function listFirstGates({ stages }: DcosPlan): readonly Gate<Check>[] {
  const parts = listTopLevelParts({ stages: stages.slice(0, 1) })
  const firstWork = parts.findIndex(({ kind }) => kind !== 'gate')
  const gates = parts.slice(0, firstWork === -1 ? undefined : firstWork).filter(part => part.kind === 'gate')
  return gates.filter(({ check }) => !getCheckTraits(check).writes)
}

/** A paused run lets a backup through, and the lock of a dead run that can't be resumed is released by the next one. */
async function askLock({ lock }: DcosPlan, ctx: ClusterContext, endsRun: string | undefined): Promise<Answer> {
  const holder = await findLockHolder(ctx, readLockFromFirstServingMember).catch((error: unknown) => {
    if (!lock.endsWith('without-zookeeper')) throw error
  })
  const { failure = 'pauses' } = holder ? getRunbookTraits(holder) : {}
  const isInTheWay =
    holder &&
    (holder.driver !== undefined || (lock.startsWith('changing') && failure === 'pauses' && holder.run !== endsRun))
  return isInTheWay ? { well: false, saw: describeLockHolder(holder) } : { well: true, saw: '' }
}

/** Before an upgrade, it also asks about running steps and the store. Whether that is writable takes a write to know. */
export async function askFirstChecks(plan: DcosPlan, ctx: ClusterContext, endsRun?: string): Promise<FirstAnswers> {
  const command = plan.madeFrom?.command
  const questions = listFirstGates(plan).map(({ check, title }): Question => [check.ask, title, askCheck(check, ctx)])
  if (plan.lock !== 'none') questions.push(['lock', 'No other run holds the lock', askLock(plan, ctx, endsRun)])
  if (command === 'upgrade')
    questions.push([
      'no-running-step',
      'No step of an earlier run still runs',
      askCheck({ ask: 'no-running-step' }, ctx),
    ])
  if (command === 'upgrade' || command === 'upgrade-ensemble')
    questions.push(['store', 'The store can be read', findNewestBackup(ctx).then(() => ({ well: true, saw: '' }))])
  const toFailure = (error: unknown): Answer => {
    const remedy = findErrorSuggestion(error)
    return { well: false, saw: errorMessage(error), ...(remedy && { remedy }) }
  }
  const answers = await Promise.all(
    questions.map(async ([id, title, answer]) => ({ id, title, ...(await answer.catch(toFailure)) })),
  )
  const failures = answers.filter(({ well }) => !well)
  const waits = failures.flatMap(({ title, saw, isRoutine }) => (isRoutine ? `"${title}" finds ${saw}` : []))
  const blockers = failures
    .filter(({ isRoutine }) => !isRoutine)
    .map(({ id, title, saw, remedy }) => ({
      id,
      says: `"${title}" fails: ${saw}`,
      // An override only makes sense during a run.
      remedy: offersOverride(remedy) ? null : (remedy ?? null),
    }))
  const ways = listWaysOn(plan)
  const openRisks = listMissingAcceptances(plan).map(name => ({
    id: 'risk',
    says: `The risk ${name} is not accepted.`,
    remedy: ways[0] ?? null,
  }))
  const lateness = findWindowBlocker(plan, Date.now())
  const remedy = suggest`give it a later end:  --until TIME`
  const window = lateness === undefined ? [] : [{ id: 'window', says: `The window is too short: ${lateness}.`, remedy }]
  const warnings = answers.flatMap(({ well, warning }) => (well && warning) || [])
  return {
    blockers: [...blockers, ...openRisks, ...window],
    warnings: [...new Set(warnings), ...warnOfCertificateEndInRun(ctx, plan)],
    choices: ways,
    waits,
  }
}

/** @param subject such as `the upgrade` */
export function describeReadiness(subject: string, { blockers, warnings, waits = [] }: FirstAnswers): string {
  const yes =
    waits.length === 0
      ? [`Yes, ${subject} can start: its first checks pass now.`]
      : [`Yes, ${subject} can start. It first waits for what has just begun:`, ...formatBulletPoints(waits)]
  const no = [`No, ${subject} can't start now:`, ...formatBulletPoints(blockers.map(({ says }) => says))]
  return [
    ...(blockers.length === 0 ? yes : no),
    ...warnings.flatMap(warning => wrapText(`Warning: ${warning.replace(/\.?$/, '.')}`, defaultWrapColumns)),
  ].join('\n')
}

/** Returns what stands at the top of a plan that is only shown. */
export const describePlanReadiness = async (plan: DcosPlan, ctx: ClusterContext, endsRun?: string): Promise<string> =>
  formatPlanReadiness(plan, await askFirstChecks(plan, ctx, endsRun))

export function formatPlanReadiness(plan: DcosPlan, answers: FirstAnswers): string {
  const remedies = uniqueSuggestions([
    ...answers.blockers.flatMap(({ remedy }) => remedy ?? []),
    ...(answers.choices ?? []),
  ])
  const subject = plan.madeFrom?.command.startsWith('upgrade') ? 'the upgrade' : 'this'
  return [
    describeReadiness(subject, answers),
    ...(plan.hooks?.check ? ['hooks.check was not asked: only a run executes it.'] : []),
    ...(remedies.length > 0 ? ['Try this:', ...formatBulletPoints(remedies)] : []),
  ].join('\n')
}

/**
 * Spares a run that would take the lock only to pause at a gate that no override gets past.
 * @throws DcosctlError REFUSED
 */
export async function refuseIfStepsCannotWork(plan: DcosPlan, ctx: ClusterContext): Promise<void> {
  for (const { check } of listFirstGates(plan).filter(gate => getCheckTraits(gate.check).neededBy)) {
    const { well, saw, remedy } = await askCheck(check, ctx)
    if (!well) throw refusedError(`This can't start now: ${saw}.`, ...(remedy ? [remedy] : []))
  }
}
