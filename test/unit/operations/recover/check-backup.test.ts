// What a recovery does with a backup that is damaged, or lacks ZooKeeper's files.
import { expect, test, vi } from 'vitest'
import { checkBackupForRecovery } from '../../../../src/operations/recover/check-backup.ts'
import { findDamagedObjects } from '../../../../src/store/verify-backup.ts'
import { fakeContext } from '../../../utils/fake-world.ts'

vi.mock('../../../../src/store/verify-backup.ts')
vi.mock('../../../../src/operations/restore/bad-backup.ts', () => ({ checkBackupRestorable: async () => [] }))
vi.mock('../../../../src/operations/restore/alternatives.ts', () => ({
  findRestoreAlternatives: async (_ctx: unknown, { formatCommand }: { formatCommand(backup: string): unknown }) => [
    String(formatCommand('OLDER')),
  ],
}))

const kinds = {
  zookeeper: 'zookeeper-files',
  logs: 'replicated-logs',
  m1: 'node-files',
  m2: 'node-files',
  etcd: 'etcd',
}

function check(damaged: string[], accept: string[] = [], objects: Record<string, string> = kinds) {
  vi.mocked(findDamagedObjects).mockResolvedValue(
    damaged.map(object => ({ object, fault: 'missing', observed: 'nothing', expected: 'it' })) as never,
  )
  const manifest = {
    backup: 'NEW',
    objects: Object.entries(objects).map(([name, kind]) => ({ name, content: { kind } })),
  }
  const accepted = accept.map(what => ({ what, by: 'ann', reason: 'fire' }))
  return checkBackupForRecovery(fakeContext({ store: {} as never }).ctx, manifest as never, {
    identity: undefined,
    store: undefined,
    accepted,
  })
}

test('damage that a recovery can do without needs an acceptance', async () => {
  await expect(check(['etcd', 'm2'])).rejects.toMatchObject({
    next: ['dcosctl recover OLDER', expect.stringContaining('--accept damaged-backup')],
  })
  expect(await check(['etcd', 'm2'], ['damaged-backup'])).toMatchObject({
    damaged: new Set(['etcd', 'm2']),
    accepted: [{ what: 'damaged-backup' }],
  })
  expect(await check([], ['damaged-backup'])).toEqual({ damaged: new Set(), warnings: [], accepted: [] })
})

test("without ZooKeeper's files, only another backup helps", async () => {
  const refused = { code: 'REFUSED', next: ['dcosctl recover OLDER'] }

  await expect(check(['zookeeper'], ['damaged-backup'])).rejects.toMatchObject(refused)
  await expect(check([], [], { ...kinds, zookeeper: 'zookeeper-znodes' })).rejects.toMatchObject(refused)
})
