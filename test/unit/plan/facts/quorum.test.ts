// Which servers are a quorum, by groups and weights.
import { expect, test } from 'vitest'
import { containsQuorum, countTolerableFailures, type Voter } from '../../../../src/plan/facts/quorum.ts'
import fc from '../../../utils/fast-check.ts'

const toVoters = (...groups: readonly (readonly number[])[]): readonly Voter[] =>
  groups
    .flatMap((weights, group) => weights.map(weight => ({ group, weight })))
    .map((voter, at) => ({ ...voter, name: `${at + 1}` }))

const three = [1, 1, 1]

test.each([
  [[three], '12', true],
  [[[1, 1, 1, 1]], '12', false],
  [[[3, 1, 1]], '1', true],
  [[[3, 1, 1]], '23', false],
  [[three, three, three], '1245', true],
  [[three, three, three], '12347', false],
  [[three, [0, 0]], '12', true],
])('of the weights %j, the servers %s: %s', (groups, names, isQuorum) => {
  expect(containsQuorum(toVoters(...groups), [...names])).toBe(isQuorum)
})

test('the number of tolerable failures is one below that of the smallest set that ends the quorum', async () => {
  const weights = fc.array(fc.integer({ min: 0, max: 4 }), { minLength: 1, maxLength: 3 })
  await fc.assert(
    fc.property(fc.array(weights, { minLength: 1, maxLength: 3 }), groups => {
      const voters = toVoters(...groups)
      const subsets = Array.from({ length: 2 ** voters.length }, (_, bits) =>
        voters.flatMap(({ name }, at) => ((bits >> at) & 1 ? [name] : [])),
      )
      const largestWithout = Math.max(...subsets.map(names => (containsQuorum(voters, names) ? 0 : names.length)))

      expect(countTolerableFailures(voters)).toBe(Math.max(0, voters.length - largestWithout - 1))
    }),
  )
})
