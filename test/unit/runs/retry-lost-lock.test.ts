// A backup whose lock was lost is taken again, once; one that failed for any other reason is not.
import { expect, test } from 'vitest'
import { buildOnlineBackupPlan } from '../../../runbooks/backup.ts'
import { buildUpgradePlan } from '../../../runbooks/upgrade.ts'
import type { RunStopReason } from '../../../src/engine/events.ts'
import { replayRunEvents } from '../../../src/engine/state.ts'
import type { DcosPlan } from '../../../src/plan/dcos-plan.ts'
import type { RunResult } from '../../../src/runs/drive.ts'
import { retryIfLockWasLost } from '../../../src/runs/retry-lost-lock.ts'
import { factsOf, optionsFor } from '../runbooks/facts.ts'

const facts = factsOf({ masters: 3, agents: 1 })
const patience = { within: 30, every: 1, steady: 0 }
const ofBackup = buildOnlineBackupPlan(facts, { store: '/backups', encryption: 'none', way: 'files' }, patience)
const run = '2026-11-20T020000Z-7f3a'

function left(plan: DcosPlan, why?: RunStopReason['why']): RunResult {
  const state = replayRunEvents([
    { event: 'run-started', run, plan, by: { user: 'ann', host: 'desk', pid: 7, token: 1 } },
  ])
  if (!state) throw new Error('a run that was started has a state')
  const outcome = why
    ? ({ run: 'failed', stop: { part: 'backup/take', why, reason: 'no quorum' } } as const)
    : undefined
  return { run, outcome: outcome ?? { run: 'finished' }, state }
}

test.each<[string, readonly [RunResult, ...RunResult[]], number, RunResult['outcome']['run']]>([
  ['that lost its lock is taken again', [left(ofBackup, 'claim-lost'), left(ofBackup)], 2, 'finished'],
  ['that loses its lock again has failed', [left(ofBackup, 'claim-lost')], 2, 'failed'],
  ['that failed for another reason is not taken again', [left(ofBackup, 'step')], 1, 'failed'],
  ['that finished is enough', [left(ofBackup)], 1, 'finished'],
  [
    'for which something was stopped waits for a look',
    [left(buildUpgradePlan(facts, optionsFor(facts)), 'claim-lost')],
    1,
    'failed',
  ],
])('a backup %s', async (_what, ends, attempts, outcome) => {
  let tries = 0

  const last = await retryIfLockWasLost(async () => ends[Math.min(tries++, ends.length - 1)] ?? ends[0])

  expect({ tries, outcome: last.outcome.run }).toEqual({ tries: attempts, outcome })
})
