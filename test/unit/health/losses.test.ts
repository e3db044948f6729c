// `check` and `status` say the same about a loss, plans warn of it, and `latest` is not guessed.

import { expect, onTestFinished, test, vi } from 'vitest'
import { shell, toStoredSuggestion } from '../../../src/base/text/suggestion.ts'
import type { ClusterContext } from '../../../src/cluster/context/cluster-context.ts'
import { backupFreshCheck } from '../../../src/cluster/gates/backups.ts'
import { runHealthChecks, selectHealthChecks } from '../../../src/health/checklist/select-checks.ts'
import { describeLossInOldFiles } from '../../../src/health/loss-in-old-files.ts'
import { getBackupStatus } from '../../../src/health/status/backup-status.ts'
import { getClusterStatus } from '../../../src/health/status/dcos-status.ts'
import { getEnsembleStatus } from '../../../src/health/status/ensemble-status.ts'
import { checkBackupForRecovery } from '../../../src/operations/recover/check-backup.ts'
import { checkBackupRestorable } from '../../../src/operations/restore/bad-backup.ts'
import { planRestore } from '../../../src/operations/restore/plan-restore.ts'
import type { DcosPlan } from '../../../src/plan/dcos-plan.ts'
import { addOpenLossNote } from '../../../src/runs/rollout/open-loss-note.ts'
import { createDirectoryStore } from '../../../src/store/directory.ts'
import { gateContextOf } from '../../utils/contexts.ts'
import { fakeContext } from '../../utils/fake-world.ts'
import { scratch } from '../../utils/scratch.ts'
import { fakeEnsemble } from '../cluster/ensemble/fake-ensemble.ts'
import { type Counted, nameOn, takeCounted } from '../store/counted-backup.ts'
import { circumstances } from '../store/sample-backup.ts'

// The fake servers open no session, in which the lock could be read or the tree walked.
vi.mock(import('../../../src/cluster/lock/lock-holder.ts'), async original => ({
  ...(await original()),
  findLockHolder: async () => undefined,
}))
vi.mock(import('../../../src/cluster/discovery/zookeeper/zookeeper-batch-client.ts'), () => ({
  withBatchClient: () => Promise.reject(new Error('no session')),
}))
vi.mock(import('../../../src/cluster/discovery/marathon/metronome.ts'), () => ({
  findMetronomeLeader: async () =>
    ({
      metronome: { label: 'Metronome', request: async () => ({ status: 200, headers: {}, body: Buffer.from('[]') }) },
    }) as never,
}))

/** The first backup is of day 10. */
async function withBackups(base: ClusterContext, ...backups: readonly Counted[]) {
  const directory = scratch()
  const store = createDirectoryStore(directory)
  const ctx: ClusterContext = { ...base, file: { ...base.file, store: { directory } }, store: async () => store }
  const manifests = []
  for (const [index, counted] of backups.entries())
    manifests.push(await takeCounted(store, ctx.file.cluster, 10 + index, counted))
  return { ctx, newest: manifests.at(-1) ?? expect.unreachable() }
}

const lossChecksOf = ({ file }: ClusterContext) =>
  selectHealthChecks(undefined, true, false, file.kind).filter(({ findsLoss }) => findsLoss)

const failingIn = async (ctx: ClusterContext) =>
  (await runHealthChecks(ctx, lossChecksOf(ctx))).flatMap(({ id, healthy, severity }) =>
    !healthy && severity === 'error' ? id : [],
  )

const dcos = [() => fakeContext().ctx, getClusterStatus] as const
const ensemble = [() => fakeEnsemble().ctx, getEnsembleStatus] as const

test.each<[string, typeof dcos | typeof ensemble, Counted[], string[]]>([
  ['a healthy DC/OS', dcos, [{ znodes: 3, jobs: 1 }], []],
  ['a healthy ensemble', ensemble, [{ znodes: 3 }], []],
  ['DC/OS without its znodes', dcos, [{ znodes: 9000 }], ['znodes-lost']],
  ['an ensemble without its znodes', ensemble, [{ znodes: 9000 }], ['znodes-lost']],
  ['DC/OS without its apps', dcos, [{ znodes: 3, apps: 20 }], ['apps-lost']],
  ['DC/OS without its jobs', dcos, [{ znodes: 3, jobs: 2 }], ['jobs-lost']],
  ['DC/OS with a suspect backup', dcos, [{ znodes: 3 }, { znodes: 0 }], ['backup-shrunk']],
  ['an ensemble with a suspect backup', ensemble, [{ znodes: 3 }, { znodes: 0 }], ['backup-shrunk']],
])('check and status agree about %s', async (_, [open, getStatus], backups, ids) => {
  const { ctx } = await withBackups(open(), ...backups)
  const lossIds = lossChecksOf(ctx).map(({ id }) => id)

  expect(await failingIn(ctx)).toEqual(ids)
  expect((await getStatus(ctx)).causes.flatMap(({ id }) => (lossIds.includes(id) ? id : []))).toEqual(ids)
})

test.each<[string, Counted[], boolean]>([
  ['nothing is lost', [{ znodes: 3 }], false],
  ['the ensemble has lost its znodes', [{ znodes: 9000 }], true],
  ['a backup is suspect', [{ znodes: 3 }, { znodes: 0 }], true],
])('pruning a disk says whether old files may hold lost znodes: %s', async (_, backups, warns) => {
  const { ctx } = await withBackups(fakeEnsemble().ctx, ...backups)

  expect(await describeLossInOldFiles(ctx)).toEqual(
    warns ? expect.stringContaining('may hold the lost znodes') : undefined,
  )
})

test('a doubtful backup is a warning in check and in status', async () => {
  const { ctx } = await withBackups(fakeContext().ctx, ...[20, 12, 7].map(jobs => ({ znodes: 3, jobs })))
  const message = expect.stringContaining(`${nameOn(12)} is doubtful: it has 7 jobs, down from 20 in ${nameOn(10)}`)

  expect(await runHealthChecks(ctx, lossChecksOf(ctx))).toContainEqual(
    expect.objectContaining({ id: 'backup-shrunk', healthy: false, severity: 'warning', observed: message }),
  )
  expect(await getBackupStatus(ctx, Promise.resolve([]))).toMatchObject({
    backupWarnings: expect.arrayContaining([message]),
  })
})

test.each<[DcosPlan['runbook'], number, boolean, string[]]>([
  ['restart-members', 3, true, []],
  ['restart-members', 9000, true, ['down from 9000']],
  ['restart-members', 3, false, ["can't read the backups"]],
  ['restore-ensemble', 9000, true, []],
])(
  'the plan of %s after a backup of %i znodes warns of an open loss (store: %s)',
  async (runbook, znodes, hasStore, message) => {
    const { ctx } = await withBackups(fakeEnsemble().ctx, { znodes })
    const store = hasStore ? ctx.store : () => Promise.reject(new Error('gone'))

    const { notes } = await addOpenLossNote({ ...ctx, store }, { runbook, notes: [] } as never)

    expect(notes.map(({ text }) => text)).toEqual(message.map(text => expect.stringContaining(text)))
  },
)

test('one member that is empty is no loss of the ensemble', async () => {
  const fake = fakeEnsemble()
  const { ctx } = await withBackups(fake.ctx, { znodes: 500 })
  fake.member(3).znodes = 500

  expect(await failingIn(ctx)).toEqual([])
})

test('a store that can not be read is not called healthy', async () => {
  const { ctx } = await withBackups(fakeEnsemble().ctx, { znodes: 3 })
  const results = await runHealthChecks({ ...ctx, store: () => Promise.reject(new Error('gone')) }, lossChecksOf(ctx))

  expect(results).toMatchObject(Array(2).fill({ healthy: false, unknown: true, severity: 'warning' }))
})

test.each([
  ['its own', { run: nameOn(11) }],
  ['a later one', { run: '2026-11-01T020000Z-7f3a' }],
  ['the newest', undefined],
])('a suspect backup is fresh for a run: %s', async (_, run) => {
  const { ctx } = await withBackups(fakeEnsemble().ctx, { znodes: 900 }, { znodes: 9 })
  vi.useFakeTimers({ toFake: ['Date'], now: Date.parse(circumstances.finished) + 60_000 })
  onTestFinished(() => void vi.useRealTimers())

  const verdict = await backupFreshCheck(
    { type: 'backup-fresh', atMost: 3600 },
    ctx,
    gateContextOf(run && { run: run as never }),
  )

  expect(verdict).toMatchObject({ passed: true, observed: expect.stringContaining(nameOn(11)) })
})

test.each([
  ['latest', { only: 'marathon' }, true],
  ['latest', { only: 'zookeeper' }, true],
  ['latest', { only: 'zookeeper', at: '0x1' }, false],
  ['latest', { only: 'metronome' }, false],
  ['latest', { only: 'path:/kafka' }, false],
  [nameOn(11), { only: 'marathon' }, false],
])('after a loss of apps, restore %s %j asks which backup is meant: %s', async (name, flags, asks) => {
  const { ctx } = await withBackups(
    fakeContext().ctx,
    { znodes: 90, apps: 9, jobs: 1 },
    { znodes: 90, apps: 0, jobs: 1 },
  )

  const error = await planRestore(ctx, name, { how: 'merge', ...flags }).catch(thrown => thrown)

  expect(String(error.message).includes('Say which backup you mean')).toBe(asks)
  if (asks)
    expect(error.next.map(toStoredSuggestion)).toEqual(
      [10, 11].map(day => expect.stringContaining(`dcosctl restore ${nameOn(day)} --only ${flags.only}`)),
    )
})

test('so does a recovery', async () => {
  const { ctx, newest } = await withBackups(fakeContext().ctx, { znodes: 900 }, { znodes: 9 })
  const options = { identity: undefined, store: undefined, accepted: [], isLatest: true }

  const error = await checkBackupForRecovery(ctx, newest, options).catch(thrown => thrown)

  expect(error.next.map(toStoredSuggestion)).toEqual(
    [10, 11].map(day => expect.stringContaining(`recover ${nameOn(day)}`)),
  )
})

test.each([
  ['is suspect', [{ znodes: 500 }, { znodes: 12 }]],
  ['an older release took', [{ older: { znodes: 500 } }, { apps: 1 }, { older: { znodes: 12 } }]],
])('the plan warns of a small backup that %s', async (_, backups) => {
  const { ctx, newest } = await withBackups(fakeEnsemble().ctx, ...backups)
  const attempt = { kind: 'zookeeper', backup: newest.backup, store: undefined, formatCommand: () => shell`x` } as const

  expect(await checkBackupRestorable(ctx, attempt, newest)).toEqual([
    expect.stringContaining(`12 znodes, down from 500 in ${nameOn(10)}`),
  ])
})
