// What the numbers of znodes prove, and what they don't while ZooKeeper writes.

import { expect, test } from 'vitest'
import { compareZnodeCounts, type ZnodeCountRound } from '../../../../src/plan/facts/compare-counts.ts'
import { findDivergedMembers, hasDivergedMembers } from '../../../../src/plan/facts/member-comparison.ts'
import fc from '../../../utils/fast-check.ts'

const names = ['m1', 'm2', 'm3']
const voters = names.map(name => ({ name, group: 0, weight: 1 }))
const zxid = 0x2_0000_0010n

/** m1 leads. */
const round = (...samples: readonly (readonly [znodes: number, zxid?: bigint, version?: string])[]): ZnodeCountRound =>
  samples.map(([znodes, at = zxid, version = '3.4.14'], index) => ({
    name: `m${index + 1}`,
    zxid: at,
    znodes,
    version,
    isLeader: index === 0,
  }))
const always = (one: ZnodeCountRound) => Array.from({ length: 10 }, () => one)

test('members at rest agree after one round', () => {
  expect(compareZnodeCounts([round([28], [28], [28])], voters)).toMatchObject({ groups: [names], notCompared: [] })
})

test('a difference that stays names the member, even the leader', () => {
  const compared = compareZnodeCounts(always(round([8], [28], [28])), voters)

  expect(findDivergedMembers(compared)).toEqual(['m1'])
  expect(compared.differenceTexts).toEqual(['m1 has 20 znodes fewer than m2 and m3 at the same zxid'])
})

test('a transaction that is half applied is no difference', () => {
  const [during, after] = [round([28], [29], [28]), round([29, zxid + 1n], [29, zxid + 1n], [29, zxid + 1n])]

  expect(compareZnodeCounts([during, during, during], voters)).toMatchObject({ differenceTexts: [], hasAnyGap: true })
  expect(compareZnodeCounts([...always(during), after], voters)).toMatchObject({ groups: [names] })
})

test('members that are never at the same zxid are not compared', () => {
  const compared = compareZnodeCounts(always(round([30, zxid + 2n], [29, zxid + 1n], [28])), voters)

  expect(compared).toMatchObject({ groups: [], notCompared: names.map(name => ({ name })) })
})

test('a new leader that has written nothing is compared with its followers, unless they are catching up', () => {
  const elected = 0x3_0000_0000n
  const catchingUp = Array.from({ length: 10 }, (_, at) => round([99, elected], [at, zxid + BigInt(at)], [99, elected]))

  expect(findDivergedMembers(compareZnodeCounts(always(round([8, elected], [28], [28])), voters))).toEqual(['m1'])
  expect(hasDivergedMembers(compareZnodeCounts(catchingUp, voters))).toBe(false)
})

test('a member of 3.4 may lack /zookeeper/config', () => {
  expect(hasDivergedMembers(compareZnodeCounts(always(round([28], [29, zxid, '3.5.10'], [28])), voters))).toBe(false)
})

test('observers and members that are down make no majority', () => {
  const withObservers = always(round([8], [28], [28], [8], [8]))

  expect(findDivergedMembers(compareZnodeCounts(withObservers, voters))).toEqual(['m1', 'm4', 'm5'])
  expect(compareZnodeCounts(always(round([8], [28])), voters)).toMatchObject({
    groups: [['m2'], ['m1']],
    hasMajority: false,
  })
})

test('members that lag behind each other in any way never disagree', async () => {
  const history = fc.array(fc.nat(50), { minLength: 4, maxLength: 4 })
  const positions = fc.array(fc.array(fc.nat(3), { minLength: 3, maxLength: 3 }), { minLength: 1, maxLength: 40 })
  await fc.assert(
    fc.property(history, positions, (counts, rounds) => {
      const seen = rounds.map(ats => round(...ats.map(at => [counts[at] ?? 0, zxid + BigInt(at)] as const)))
      expect(hasDivergedMembers(compareZnodeCounts(seen, voters))).toBe(false)
    }),
  )
})

test('the member that has the quorum by its weight is the majority', () => {
  const weighted = voters.map(voter => ({ ...voter, weight: voter.name === 'm1' ? 3 : 1 }))

  expect(findDivergedMembers(compareZnodeCounts(always(round([8], [28], [28])), weighted))).toEqual(['m2', 'm3'])
})
