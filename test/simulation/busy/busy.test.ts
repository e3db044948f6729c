// @module-tag heavy
import { expect, test } from 'vitest'
import { expectNoFailure } from './play.ts'
import { harms, webKinds } from './scenario.ts'

const toReach = [
  ...harms,
  ...webKinds,
  ...['job starts', 'reserved job finishes', 'leader moves', 'is away', 'changes its version'],
  ...['app is scaled up', 'app is scaled up without room', 'app is scaled down', 'app is deployed'],
  ...['app crashes again and again', 'app is broken before the run', 'task stays staging'],
  ...['app is deleted in /preview', 'app is deleted in /ci'],
  ...['task restarts at the plan', 'task restarts', 'replica is broken before the run', 'replica is added'],
  ...['young replica dies', 'is drained by somebody else', 'is activated by somebody else', 'step fails'],
  ...['would not start again', 'kill', 'Ctrl-C', 'override', 'repairs', 'resume without a repair'],
  ...['upgrade finishes', 'restart finishes', 'maintain finishes', 'reinstall finishes'],
]

test('harm stops a rollout and churn does not, in 23 seeds with every kind of both', { tags: ['long'] }, async () => {
  const reached = await expectNoFailure(33, 55)

  expect(toReach.filter(kind => !reached.includes(kind))).toEqual([])
})

test('a canary counts as one if its script has ended while dcosctl was away', () => expectNoFailure(148, 148))

test('a reinstallation does not finish while an app that it has moved lacks an instance', () =>
  expectNoFailure(4589, 4589))

test('an app that is scaled down between its move and the drain is moved again', () => expectNoFailure(227, 227))

test('a resume that repeats the order to end an earlier boot stops nothing', () => expectNoFailure(2307, 2307))

test('`atMost: auto` drains a second agent of a nearly full cluster only if the others have room', async () => {
  expect(await expectNoFailure(7, 7)).toContain('is drained beside another')
})
