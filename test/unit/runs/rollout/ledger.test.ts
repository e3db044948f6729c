// Lanes share the leader's list of tasks, but none judges a step by a list from before it.
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { invalidateRequestCache } from '../../../../src/cluster/discovery/request-cache.ts'
import { noRun } from '../../../../src/cluster/gates/checker.ts'
import { copyMemory } from '../../../../src/plan/memory.ts'
import { freshAnswerMs, readLedger } from '../../../../src/runs/rollout/ledger.ts'
import { fakeContext } from '../../../utils/fake-world.ts'

beforeEach(() => void vi.useFakeTimers({ toFake: ['performance'] }))
afterEach(() => void vi.useRealTimers())

/** The leader has been asked once, and lists 100 tasks. */
async function askedCluster() {
  const fake = fakeContext({ agents: 2 })
  const tasks = Array.from({ length: 100 }, (_, index) => ({
    ...{ id: `task-${index}`, slave_id: fake.agent('a1').id, state: 'TASK_RUNNING' },
    statuses: [{ state: 'TASK_RUNNING', timestamp: 1000 }],
  }))
  fake.frameworks.push({ id: 'F', name: 'store', roles: [], connected: true, checkpoint: true, tasks })
  const run = { ...noRun, memory: copyMemory() }
  const read = (question = {}) =>
    readLedger(fake.ctx, run, { concerns: () => true, maxAgeMs: freshAnswerMs, ...question })
  const { snapshot } = await read()
  return { ctx: fake.ctx, isShared: async (question = {}) => (await read(question)).snapshot === snapshot }
}

const waits = { waitsFor: () => true }

test.each([
  ['a gate that asks at the same time', {}, 1, true],
  ['a gate that journals which tasks end', { ends: () => true }, 1, true],
  ['a later gate', {}, freshAnswerMs, false],
  ['a gate that only waits', waits, 9000, true],
  ['a gate that has waited long', waits, 30_000, false],
  ['a caller that wants a new one', { maxAgeMs: 0, ...waits }, 1, false],
])('an answer serves %s', async (_, question, ageMs, expected) => {
  const { isShared } = await askedCluster()
  vi.advanceTimersByTime(ageMs)
  expect(await isShared(question)).toBe(expected)
})

test.each([
  ['a1', { node: 'a1' }, false],
  ['a1', { node: 'a1', ...waits }, false],
  ['a1', {}, false],
  [undefined, { node: 'a1' }, false],
  ['a2', { node: 'a1' }, true],
])('after a step on %s, the question %j takes an earlier answer: %s', async (node, question, expected) => {
  const { ctx, isShared } = await askedCluster()
  vi.advanceTimersByTime(1)
  invalidateRequestCache(ctx, node)
  expect(await isShared(question)).toBe(expected)
})
