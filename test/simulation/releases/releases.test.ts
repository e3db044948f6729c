// @module-tag heavy
import { expect, test } from 'vitest'
import { expectNoFailure } from './play.ts'
import { harms } from './scenario.ts'

const toReach = [
  ...harms,
  ...['job starts', 'job finishes', 'job fails', 'reserved job finishes', 'replica restarts', 'leader moves'],
  ...['app is scaled up', 'app is scaled down', 'app flaps'],
  ...['app is broken before the run', 'replica is broken before the run'],
  ...['kill', 'Ctrl-C', 'resume without a repair', 'harm stops the run', 'good release is installed'],
]

test('harm stops a rollout and churn does not, in 21 seeds with every kind of both', { tags: ['long'] }, async () => {
  const reached = await expectNoFailure(1, 21)

  expect(toReach.filter(kind => !reached.includes(kind))).toEqual([])
})

test('a canary counts as one if its script has ended while dcosctl was away', () => expectNoFailure(65, 65))
