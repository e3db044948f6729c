// Answers "can we upgrade now?" by running an upgrade's initial checks once. Changes nothing.
import { because, DcosctlError, Failed, remedyOf } from '../base/errors.ts'
import { points } from '../base/text/wrap.ts'
import type { Report } from '../cli/base-command.ts'
import type { World } from '../cluster/context/world.ts'
import { newestBackup } from '../cluster/discovery/newest-backup.ts'
import { lockHeld, sayLock } from '../cluster/lock/held.ts'
import { readLockAtOnce } from '../cluster/lock/session.ts'
import { planUpgrade } from '../operations/upgrade/plan.ts'
import type { Check } from '../plan/checks.ts'
import type { DcosPlan } from '../plan/dcos-plan.ts'
import { offersOverride } from '../plan/override.ts'
import type { Verdict } from '../plan/types.ts'
import { checkers } from './checks.ts'

export interface Obstacle {
  readonly id: string
  readonly says: string
  readonly remedy: string | null
}

/** The timeout is long because every node downloads the script. */
const timeoutMs = 10 * 60_000

type Question = readonly [id: string, title: string, answer: Promise<Omit<Verdict, 'wanted'>>]

/**
 * Checks the gates of the first stage, the lock, running steps and the store. It can't know whether the store is
 * writable without writing.
 */
export async function obstaclesTo(plan: DcosPlan, world: World): Promise<readonly Obstacle[]> {
  const signal = AbortSignal.timeout(timeoutMs)
  const ask = <A extends Check['ask']>(check: Extract<Check, { ask: A }>) => checkers[check.ask](check, world, signal)
  const gates = (plan.stages[0]?.parts ?? []).filter(part => part.kind === 'gate')
  const questions: readonly Question[] = [
    ...gates.map(({ check, title }): Question => [check.ask, title, ask(check)]),
    [
      'lock',
      'No other run holds the lock',
      lockHeld(world, readLockAtOnce).then(held => ({ well: !held, saw: held ? sayLock(held) : '' })),
    ],
    ['no-running-step', 'No step of an earlier run still runs', ask({ ask: 'no-running-step' })],
    ['store', 'The store can be read', newestBackup(world).then(() => ({ well: true, saw: '' }))],
  ]
  const found = questions.map(async ([id, title, answer]) => {
    const { well, saw, remedy } = await answer.catch(error => ({
      well: false,
      saw: because(error),
      remedy: remedyOf(error),
    }))
    // Drop a suggestion to override the gate, which only makes sense during a run.
    return well
      ? []
      : [{ id, says: `"${title}" fails: ${saw}`, remedy: offersOverride(remedy) ? null : (remedy ?? null) }]
  })
  return (await Promise.all(found)).flat()
}

export const sayReadiness = (obstacles: readonly Obstacle[]): string =>
  obstacles.length === 0
    ? 'Yes, the upgrade can start: its first checks pass now.'
    : ["No, the upgrade can't start now:", ...points(obstacles.map(({ says }) => says))].join('\n')

interface Readiness {
  readonly ready: boolean
  readonly obstacles: readonly Obstacle[]
  /** The risks that the upgrade will require with `--accept`. */
  readonly toAccept: readonly string[]
}

/** An upgrade that can't even be planned counts as not ready. */
export async function checkBeforeUpgrade(world: World, scriptUrl: string | undefined): Promise<Report<Readiness>> {
  const flags = { scriptUrl, accept: ['undocumented-path', 'single-master-outage'], reason: 'only asked' }
  const { obstacles, toAccept } = await planUpgrade(world, flags, 'nobody').then(
    async plan => ({ obstacles: await obstaclesTo(plan, world), toAccept: plan.accepted.map(({ what }) => what) }),
    (error: unknown) => {
      if (![DcosctlError, Failed, AggregateError].some(kind => error instanceof kind)) throw error
      return { obstacles: [{ id: 'plan', says: because(error), remedy: remedyOf(error) ?? null }], toAccept: [] }
    },
  )
  const ready = obstacles.length === 0
  const next = ['find the cause:  dcosctl status', ...new Set(obstacles.flatMap(({ remedy }) => remedy ?? []))]
  const what = `${world.file.cluster.name} is not ready for an upgrade.`
  return {
    text: [sayReadiness(obstacles), ...toAccept.map(risk => `You will have to accept a risk:  --accept ${risk}`)].join(
      '\n',
    ),
    json: { ready, obstacles, toAccept },
    ending: ready
      ? undefined
      : new DcosctlError('CHECK_FAILED', { what, state: 'Nothing was changed: checks only read.', next }),
  }
}
