// A backup stops the only master, or runs without a lock, only if a person has accepted that by name.
// @module-tag slow
import { afterEach, expect, test, vi } from 'vitest'
import { planBackupByMethod } from '../../../src/backup/create/backup-method.ts'
import * as onDisk from '../../../src/cluster/discovery/zookeeper/zookeeper-on-disk.ts'
import { type FakeContext, fakeContext } from '../../utils/fake-world.ts'

afterEach(() => void vi.restoreAllMocks())

const file = { patience: { cluster: { within: '1s', every: '1s', steady: '0s' } } }

function oneMasterLeft(): FakeContext {
  const fake = fakeContext({ file })
  for (const name of ['m2', 'm3']) fake.node(name).reachable = false
  vi.spyOn(onDisk, 'probeQuorumAndReadOnlyMode').mockResolvedValue({ quorum: 'none', isReadOnly: false })
  vi.spyOn(onDisk, 'readMemberZxidsFromDisk').mockResolvedValue([{ name: 'm1', epoch: 1, lastZxid: 0x100000001n }])
  return fake
}

test.each([
  ['single-master-outage', 'stopped', () => fakeContext({ masters: 1, file })],
  ['no-majority-lock', 'files', oneMasterLeft],
])('%s must be accepted by name, with a reason', async (what, way, open) => {
  const { ctx } = open()
  const plan = (flags: { accept?: string[]; reason?: string }) =>
    planBackupByMethod(ctx, { store: '/backups', encryption: 'none' }, { way, ...flags }, 'ann', () => {})
  const refusal = { code: 'REFUSED', next: expect.arrayContaining([expect.stringContaining(`--accept ${what}`)]) }

  await Promise.all([
    expect(plan({ accept: [what] })).rejects.toMatchObject(refusal),
    expect(plan({ accept: ['something-else'], reason: 'Sunday' })).rejects.toMatchObject(refusal),
    expect(plan({ accept: [what], reason: 'Sunday' })).resolves.toMatchObject({
      accepted: [{ what, by: 'ann', reason: 'Sunday' }],
    }),
  ])
})
