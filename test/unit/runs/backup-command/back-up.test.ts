// What `dcosctl backup --json` says of the backup that it took, and when it tries again.
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { buildOnlineBackupPlan as planBackup } from '../../../../runbooks/backup.ts'
import { buildUpgradePlan } from '../../../../runbooks/upgrade.ts'
import { refusedError } from '../../../../src/base/errors.ts'
import type { RunStopReason } from '../../../../src/engine/events.ts'
import { createInitialRunState, replayRunEvents } from '../../../../src/engine/state.ts'
import { runBackup } from '../../../../src/entry/backup.ts'
import type { DcosPlan } from '../../../../src/plan/dcos-plan.ts'
import type { BackupRunResult } from '../../../../src/runs/backup-command/fail-over.ts'
import { getLastBackupRecordPath, readLastBackupRecord } from '../../../../src/runs/backup-command/record.ts'
import { runWhenNotBusy } from '../../../../src/runs/backup-command/when-not-busy.ts'
import { createBackupWriter } from '../../../../src/store/backup-writer.ts'
import { bytesToStream } from '../../../../src/store/bytes.ts'
import { ownKey } from '../../../utils/signing.ts'
import { nameOn, site } from '../../backup/copy/nights.ts'
import { factsOf, optionsFor } from '../../runbooks/facts.ts'
import { contentOf } from '../../store/content-of.ts'
import { circumstances } from '../../store/sample-backup.ts'

// Stands in for the run.
vi.mock(import('../../../../src/runs/backup-command/when-not-busy.ts'))

const output = { printNote: vi.fn(), jsonEnabled: () => false, report: <Json>({ json }: { json: Json }) => json }
const run = nameOn(20)
const stores = { used: 'main', failedStores: [], copyTargetStores: [] }

function setUp() {
  const { ctx, main } = site({ hasCopy: false })
  vi.stubEnv('XDG_STATE_HOME', join(main, '../desk'))
  onTestFinished(() => {
    vi.unstubAllEnvs()
    vi.mocked(runWhenNotBusy).mockReset()
  })
  return { ctx, main, flags: { config: join(main, '../dcosctl.yaml'), unattended: false, plan: false } }
}

test.each([
  [{}, undefined],
  [{ oddMembers: ['m2'] }, { hasMajority: true, oddMembers: ['m2'] }],
  [{ noMajority: true as const }, { hasMajority: false, oddMembers: [] }],
])('a copy of ZooKeeper with %j', async (marks, disagreement) => {
  const { ctx, main, flags } = setUp()
  const store = await ctx.store()
  const { cluster } = ctx.file
  const writer = createBackupWriter({
    store,
    cluster,
    backup: run,
    encryption: 'none',
    readBack: true,
    signedBy: ownKey,
  })
  await writer.object('zookeeper/files.tar', bytesToStream(Buffer.from('x')), () => contentOf('zookeeper-files', marks))
  await writer.commit(circumstances)
  const options = { store: main, encryption: 'none', method: 'files' } as const
  const plan = planBackup(factsOf({ masters: 1, agents: 0 }), options, { within: 1, every: 1, steady: 0 })
  const state = createInitialRunState({
    event: 'run-started',
    run,
    plan,
    by: { user: 'ana', host: 'desk', pid: 1, token: 1 },
  })
  vi.mocked(runWhenNotBusy).mockResolvedValue({ run, state, outcome: { run: 'finished' }, stores })

  const json = await runBackup(output, flags)

  const backupWarnings = ["The replicated logs can't be restored: not in the backup."]
  expect(json).toEqual({ run, status: 'finished', store: 'main', backupWarnings, losses: [], disagreement })
})

test('a backup without --unattended, as oclif passes that, records its result', async () => {
  vi.mocked(runWhenNotBusy).mockResolvedValue(left(ofBackup, 'step'))

  const json = await runBackup(output, { ...setUp().flags, unattended: undefined as unknown as boolean })

  expect(json.backupWarnings.join()).not.toContain("can't be saved")
})

test('only the first backup says that genconf is not saved, and never to cron', async () => {
  const { ctx, main, flags } = setUp()
  const options = { store: main, encryption: 'none', method: 'files' } as const
  const plan = planBackup(factsOf({ masters: 1, agents: 0 }), options, { within: 1, every: 1, steady: 0 })
  const absent = [{ what: 'bootstrap genconf', why: 'no bootstrap host', kind: 'not-asked-for' }] as const
  const storeBackup = async (backup: string) => {
    const target = { store: await ctx.store(), cluster: ctx.file.cluster, backup }
    const writer = createBackupWriter({ ...target, encryption: 'none', readBack: true, signedBy: ownKey })
    await writer.object('zookeeper/files.tar', bytesToStream(Buffer.from('x')), () => contentOf('zookeeper-files'))
    await writer.commit({ ...circumstances, absent })
    vi.mocked(runWhenNotBusy).mockResolvedValue({ ...left(plan), run: backup })
  }
  const withJson = { ...output, jsonEnabled: () => true }

  await storeBackup(nameOn(20))
  expect((await runBackup(withJson, flags)).notes).toEqual([expect.stringContaining('genconf')])
  expect((await runBackup(output, { ...flags, quiet: true })).notes).toBeUndefined()

  await storeBackup(nameOn(21))
  expect((await runBackup(withJson, flags)).notes).toBeUndefined()
})

const facts = factsOf({ masters: 3, agents: 1 })
const patience = { within: 30, every: 1, steady: 0 }
const ofBackup = planBackup(facts, { store: '/backups', encryption: 'none', method: 'files' }, patience)

function left(plan: DcosPlan, why?: RunStopReason['why']): BackupRunResult {
  const state = replayRunEvents([
    { event: 'run-started', run, plan, by: { user: 'ann', host: 'desk', pid: 7, token: 1 } },
  ])
  if (!state) throw new Error('a run that was started has a state')
  const outcome = why
    ? ({ run: 'failed', stop: { part: 'backup/take', why, reason: 'no quorum' } } as const)
    : undefined
  return { run, outcome: outcome ?? { run: 'finished' }, state, stores }
}

test.each<[string, readonly [BackupRunResult, ...BackupRunResult[]], number, BackupRunResult['outcome']['run']]>([
  ['that lost its lock is taken again', [left(ofBackup, 'lock-lost'), left(ofBackup)], 2, 'finished'],
  ['that loses its lock again has failed', [left(ofBackup, 'lock-lost')], 2, 'failed'],
  ['that failed for another reason is not taken again', [left(ofBackup, 'step')], 1, 'failed'],
  ['that finished is enough', [left(ofBackup)], 1, 'finished'],
  [
    'for which something was stopped waits for a look',
    [left(buildUpgradePlan(facts, optionsFor(facts)), 'lock-lost')],
    1,
    'failed',
  ],
])('a backup %s', async (_what, ends, attempts, outcome) => {
  let tries = 0
  vi.mocked(runWhenNotBusy).mockImplementation(async () => ends[Math.min(tries++, ends.length - 1)] ?? ends[0])

  const json = await runBackup(output, setUp().flags)

  expect(tries).toBe(attempts)
  expect(json).toMatchObject({ status: outcome })
})

test("a backup that lost its lock, and can't begin again, names the copy that was lost", async () => {
  vi.mocked(runWhenNotBusy)
    .mockResolvedValueOnce(left(ofBackup, 'lock-lost'))
    .mockRejectedValue(refusedError('m1 is down.'))

  await expect(runBackup(output, setUp().flags)).rejects.toMatchObject({
    message: 'm1 is down.',
    state: expect.stringContaining(`The first, backup ${run}, was cut off: no quorum.`),
  })
})

test('a backup that never began is recorded as failed, and no longer listens for crashes', async () => {
  const { ctx, flags } = setUp()
  const { name, id } = ctx.file.cluster
  const listeners = process.listenerCount('uncaughtException')
  vi.mocked(runWhenNotBusy).mockRejectedValue(refusedError('m1 is down.'))

  const backup = runBackup(output, flags)

  await expect(backup).rejects.toMatchObject({ code: 'REFUSED', state: expect.stringContaining('Cluster file: ') })
  expect(await readLastBackupRecord(getLastBackupRecordPath(process.env, name), id)).toMatchObject({
    ended: { code: 'REFUSED' },
  })
  expect(process.listenerCount('uncaughtException')).toBe(listeners)
})
