// A follower that is cut off from its leader still serves for a while, and must not be the source of a backup.
import { expect, test } from 'vitest'
import { chooseZookeeperMemberToCopyFrom } from '../../../src/backup/objects/choose-zookeeper-member.ts'
import { fakeContext } from '../../utils/fake-world.ts'

async function choose(zxids: readonly bigint[], orElse = ['m2', 'm3']) {
  const fake = fakeContext()
  for (const [index, zxid] of zxids.entries()) fake.node(`m${index + 1}`).zxid = zxid
  const { signal } = new AbortController()
  const { from, marks } = await chooseZookeeperMemberToCopyFrom(
    fake.ctx,
    { what: 'zookeeper-files', from: 'm1', orElse },
    signal,
    ['m1', 'm2', 'm3'],
  )
  return { from, marks }
}

test.each([
  ['all have the same writes', [0x200000010n, 0x200000010n, 0x200000010n], 'm1'],
  ['the planned one lags', [0x200000005n, 0x200000010n, 0x200000010n], 'm2'],
  ['two lag alike', [0x200000005n, 0x200000005n, 0x200000010n], 'm3'],
  ['a new leader has written nothing', [0x200000010n, 0x200000010n, 0x300000000n], 'm1'],
])('the source if %s', async (_, zxids, from) => {
  expect(await choose(zxids)).toEqual({ from, marks: {} })
})

test('a member that lags is copied with a warning if no other can be', async () => {
  const { from, marks } = await choose([0x200000005n, 0x200000010n, 0x200000010n], [])

  expect([from, marks.warnings]).toEqual(['m1', [expect.stringContaining('m1 lags behind')]])
})
