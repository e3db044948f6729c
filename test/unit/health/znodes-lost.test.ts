// A ZooKeeper that came back empty is reported by check and status, by the next backup, and by a restore of that one.
import { expect, test, vi } from 'vitest'
import type { World } from '../../../src/cluster/context/world.ts'
import { newestBackup } from '../../../src/cluster/discovery/newest-backup.ts'
import { runHealthChecks, selectChecks } from '../../../src/health/check.ts'
import { ensemblePage, ensembleStatus } from '../../../src/health/ensemble-status.ts'
import { findSilentFailures } from '../../../src/health/silent-failures.ts'
import { statusOfCluster } from '../../../src/health/status.ts'
import { describeZnodeLoss } from '../../../src/health/znodes-lost.ts'
import { requireRestorable } from '../../../src/operations/restore/bad-backup.ts'
import { backupWriter } from '../../../src/store/backup-writer.ts'
import { once } from '../../../src/store/bytes.ts'
import { directoryStore } from '../../../src/store/directory.ts'
import { fakeWorld } from '../../utils/fake-world.ts'
import { scratch } from '../../utils/scratch.ts'
import { ownKey } from '../../utils/signing.ts'
import { fakeEnsemble } from '../cluster/ensemble/fake-ensemble.ts'
import { contentOf } from '../store/content-of.ts'
import { backupAt } from '../store/history.ts'
import { circumstances } from '../store/sample-backup.ts'

// The fake servers open no session, in which the lock could be read.
vi.mock(import('../../../src/cluster/lock/held.ts'), async original => ({
  ...(await original()),
  lockHeld: async () => undefined,
}))

function withStore(world: World): World {
  const directory = scratch()
  const store = directoryStore(directory)
  return { ...world, file: { ...world.file, store: { directory } }, store: async () => store }
}

/** Without `znodes` it has no ZooKeeper. */
async function take(world: World, day: number, znodes?: number): Promise<string> {
  const [store, { cluster }, backup] = [await world.store(), world.file, backupAt(`2026-11-${day}T02`)]
  const writer = backupWriter({ store, cluster, backup, encryption: 'none', readBack: true, signedBy: ownKey })
  const content =
    znodes === undefined ? contentOf('known-hosts') : contentOf('zookeeper-files', { znodes, exactAt: '0x900000001' })
  await writer.object('zookeeper/files.tar', once(Buffer.from('x')), () => content)
  await writer.commit(circumstances)
  return backup
}

test.each([
  ['many are gone', 3095, 1582, '0x11', 1],
  ['few are gone', 3095, 2900, '0x11', 0],
  ['most of a small tree were deleted', 40, 5, '0x11', 0],
  ['a small tree came back empty', 40, 5, '0x2', 1],
  ['the server was asked a moment before the backup', 40, 38, '0xf', 0],
])('%s', (_, had, znodes, zxid, found) => {
  const then = { backup: 'B', finished: '2026-11-20T02:00:00Z', znodes: had, zxid: '0x10' }

  expect(describeZnodeLoss({ znodes, zxid }, then)).toHaveLength(found)
})

const kinds = [
  ['DC/OS', () => fakeWorld().world, statusOfCluster],
  ['an ensemble', () => fakeEnsemble().world, ensembleStatus],
] as const

test.each(kinds)('check, check --all and status of %s say the same', async (_, open, status) => {
  const world = withStore(open())
  const checks = selectChecks(undefined, true, false, world.file.kind).filter(({ id }) => id === 'znodes-lost')
  const look = async () => [
    ...[...(await findSilentFailures(world)), ...(await status(world)).causes].flatMap(({ id, says }) =>
      id === 'znodes-lost' ? says : [],
    ),
    ...(await runHealthChecks(world, checks)).flatMap(({ healthy, saw }) => (healthy ? [] : saw)),
  ]
  await take(world, 19, 12)
  expect(await look()).toEqual([])

  const backup = await take(world, 20, 90)

  expect(await look()).toEqual(
    Array(3).fill(expect.stringContaining(`had 90. Its zxid is lower than in backup ${backup}`)),
  )
})

test.each(kinds)('%s needs no store', async (_, open, status) => {
  const world = open()

  expect(await findSilentFailures(world)).toEqual([])
  expect((await status(world)).causes.map(({ id }) => id)).not.toContain('znodes-lost')
})

test('one member that is empty is no loss of the ensemble', async () => {
  const fake = fakeEnsemble()
  const world = withStore(fake.world)
  await take(world, 20, 500)
  fake.member(3).znodes = 500

  expect(await findSilentFailures(world)).toEqual([])
})

test('after a backup of the empty ensemble, status and a restore name the last one with the znodes', async () => {
  const world = withStore(fakeEnsemble().world)
  async function notesOfNewest() {
    const { newest } = await newestBackup(world)
    if (!newest) throw new Error('there is no backup')
    const asked = {
      backup: newest.backup,
      only: 'zookeeper',
      how: 'merge',
      into: null,
      identity: null,
      at: null,
      node: null,
    } as const
    return requireRestorable(world, { command: 'restore', ...asked }, newest.manifest)
  }
  await take(world, 17, 510)
  const full = await take(world, 18, 500)
  expect(await notesOfNewest()).toEqual([])
  await take(world, 19)
  await take(world, 20, 12)

  expect(await notesOfNewest()).toEqual([expect.stringContaining(`12 znodes, 500 in ${full}`)])
  expect(ensemblePage(await ensembleStatus(world), new Date())).toContain(`dcosctl backup diff ${full}`)
})
