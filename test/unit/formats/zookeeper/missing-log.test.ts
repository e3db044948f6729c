// What in files without a gap is a sign of a missing log.
import { expect, test } from 'vitest'
import { findSignOfMissingLog } from '../../../../src/formats/zookeeper/missing-log.ts'

test.for([
  ['an election', 0x1_0000_0009n, 0x2_0000_0001n, true, undefined],
  ['an epoch without a log', 0x1_0000_0009n, 0x3_0000_0001n, true, 'their logs have nothing of epoch 2'],
  ['an epoch that is skipped within one log', 0x1_0000_0009n, 0x3_0000_0001n, false, undefined],
  ["no log of the snapshot's epoch", 0x2_0000_0000n, 0x3_0000_0001n, true, 'their logs have nothing of epoch 2'],
  ['no first log', 0n, 0x2_0000_0001n, true, 'their logs have nothing of epoch 1'],
] as const)('%s', ([, from, to, beginsFile, sign]) => {
  expect(findSignOfMissingLog({ epochJumps: [{ from, to, beginsFile }], digestVerdict: 'none' })).toBe(sign)
})

test('digests decide where there are any', () => {
  const epochJumps = [{ from: 0x1_0000_0009n, to: 0x3_0000_0001n, beginsFile: true }]

  expect(findSignOfMissingLog({ epochJumps, digestVerdict: 'matches' })).toBeUndefined()
  expect(findSignOfMissingLog({ epochJumps: [], digestVerdict: 'differs' })).toContain('digests')
})
