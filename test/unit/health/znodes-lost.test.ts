// A ZooKeeper that came back empty is reported by check and status, by the next backup, and by a restore of that one.
import { expect, test, vi } from 'vitest'
import { shell } from '../../../src/base/text/suggestion.ts'
import type { ClusterContext } from '../../../src/cluster/context/cluster-context.ts'
import { findNewestBackup } from '../../../src/cluster/discovery/newest-backup.ts'
import { findUnnoticedLossAndBackupFailures } from '../../../src/health/checklist/name-causes.ts'
import { runHealthChecks, selectHealthChecks } from '../../../src/health/checklist/select-checks.ts'
import { getClusterStatus } from '../../../src/health/status/dcos-status.ts'
import { getEnsembleStatus } from '../../../src/health/status/ensemble-status.ts'
import { buildEnsembleStatusLayout } from '../../../src/health/status/layout.ts'
import { formatStatusLayout } from '../../../src/health/status/page.ts'
import { describeZnodeLoss } from '../../../src/health/znodes-lost.ts'
import { checkBackupRestorable } from '../../../src/operations/restore/bad-backup.ts'
import { createBackupWriter } from '../../../src/store/backup-writer.ts'
import { bytesToStream } from '../../../src/store/bytes.ts'
import { createDirectoryStore } from '../../../src/store/directory.ts'
import { fakeContext } from '../../utils/fake-world.ts'
import { scratch } from '../../utils/scratch.ts'
import { ownKey } from '../../utils/signing.ts'
import { fakeEnsemble } from '../cluster/ensemble/fake-ensemble.ts'
import { contentOf } from '../store/content-of.ts'
import { backupAt } from '../store/history.ts'
import { circumstances } from '../store/sample-backup.ts'

// The fake servers open no session, in which the lock could be read.
vi.mock(import('../../../src/cluster/lock/lock-holder.ts'), async original => ({
  ...(await original()),
  findLockHolder: async () => undefined,
}))

function withStore(ctx: ClusterContext): ClusterContext {
  const directory = scratch()
  const store = createDirectoryStore(directory)
  return { ...ctx, file: { ...ctx.file, store: { directory } }, store: async () => store }
}

/** Without `znodes` it has no ZooKeeper. */
async function take(ctx: ClusterContext, day: number, znodes?: number): Promise<string> {
  const [store, { cluster }, backup] = [await ctx.store(), ctx.file, backupAt(`2026-11-${day}T02`)]
  const writer = createBackupWriter({ store, cluster, backup, encryption: 'none', readBack: true, signedBy: ownKey })
  const content =
    znodes === undefined ? contentOf('known-hosts') : contentOf('zookeeper-files', { znodes, exactAt: '0x900000001' })
  await writer.object('zookeeper/files.tar', bytesToStream(Buffer.from('x')), () => content)
  await writer.commit(circumstances)
  return backup
}

test.each([
  ['many are gone', 3095, 1582, '0x11', 1],
  ['few are gone', 3095, 2900, '0x11', 0],
  ['most of a small tree were deleted', 40, 5, '0x11', 0],
  ['a small tree came back empty', 40, 5, '0x2', 1],
  ['a tree of three znodes came back empty', 8, 5, '0x2', 1],
  ['the server was asked a moment before the backup', 40, 38, '0xf', 0],
])('%s', (_, had, znodes, zxid, found) => {
  const then = { backup: 'B', finished: '2026-11-20T02:00:00Z', znodes: had, zxid: '0x10' }

  expect(describeZnodeLoss({ znodes, zxid }, then)).toHaveLength(found)
})

const kinds = [
  ['DC/OS', () => fakeContext().ctx, getClusterStatus],
  ['an ensemble', () => fakeEnsemble().ctx, getEnsembleStatus],
] as const

test.each(kinds)('check, check --all and status of %s say the same', async (_, open, status) => {
  const ctx = withStore(open())
  const checks = selectHealthChecks(undefined, true, false, ctx.file.kind).filter(({ id }) => id === 'znodes-lost')
  const look = async () => [
    ...[...(await findUnnoticedLossAndBackupFailures(ctx)), ...(await status(ctx)).causes].flatMap(({ id, says }) =>
      id === 'znodes-lost' ? says : [],
    ),
    ...(await runHealthChecks(ctx, checks)).flatMap(({ healthy, saw }) => (healthy ? [] : saw)),
  ]
  await take(ctx, 19, 12)
  expect(await look()).toEqual([])

  const backup = await take(ctx, 20, 90)

  expect(await look()).toEqual(
    Array(3).fill(expect.stringContaining(`had 90. Its zxid is lower than in backup ${backup}`)),
  )
})

test.each(kinds)('%s needs no store', async (_, open, status) => {
  const ctx = open()

  expect(await findUnnoticedLossAndBackupFailures(ctx)).toEqual([])
  expect((await status(ctx)).causes.map(({ id }) => id)).not.toContain('znodes-lost')
})

test('one member that is empty is no loss of the ensemble', async () => {
  const fake = fakeEnsemble()
  const ctx = withStore(fake.ctx)
  await take(ctx, 20, 500)
  fake.member(3).znodes = 500

  expect(await findUnnoticedLossAndBackupFailures(ctx)).toEqual([])
})

test('after a backup of the empty ensemble, status and a restore name the last one with the znodes', async () => {
  const ctx = withStore(fakeEnsemble().ctx)
  async function notesOfNewest() {
    const { newest } = await findNewestBackup(ctx)
    if (!newest) throw new Error('there is no backup')
    const attempt = {
      kind: 'zookeeper',
      backup: newest.backup,
      store: undefined,
      formatCommand: (name: string) => shell`${name}`,
    } as const
    return checkBackupRestorable(ctx, attempt, newest.manifest)
  }
  await take(ctx, 17, 510)
  const full = await take(ctx, 18, 500)
  expect(await notesOfNewest()).toEqual([])
  await take(ctx, 19)
  await take(ctx, 20, 12)

  expect(await notesOfNewest()).toEqual([expect.stringContaining(`12 znodes, 500 in ${full}`)])
  expect(formatStatusLayout(buildEnsembleStatusLayout(await getEnsembleStatus(ctx), new Date()))).toContain(
    `dcosctl backup diff ${full}`,
  )
})
