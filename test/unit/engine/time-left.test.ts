// The estimate of how long a rolling still takes.
import { expect, test } from 'vitest'
import { createTimeLeftEstimator } from '../../../src/engine/time-left.ts'
import type { RollingPart } from '../../../src/plan/types.ts'

const minute = 60_000

function agents(rules: Partial<RollingPart> = {}): RollingPart {
  const lanes = Array.from({ length: 11 }, (_, index) => ({ node: `a${index + 1}`, parts: [] }))
  return {
    kind: 'rolling',
    id: 'agents',
    title: 'Agents',
    order: 'as-listed',
    atMost: 2,
    canaries: 1,
    soak: 300,
    budget: { failures: 0 },
    patience: { within: 0, every: 0, steady: 0 },
    lanes,
    ...rules,
  }
}

/** Hears what happened so many minutes after the start. */
function hearing() {
  const left = createTimeLeftEstimator()
  const at = (minutes: number) => ({ at: new Date(minutes * minute).toISOString() })
  return {
    left,
    starts: (minutes: number, node: string) =>
      left.handleEvent({ event: 'lane-started', rolling: 'agents', node, reason: '', ...at(minutes) }),
    finishes: (minutes: number, node: string) =>
      left.handleEvent({ event: 'lane-finished', rolling: 'agents', node, ...at(minutes) }),
    resumes: (minutes: number) =>
      left.handleEvent({ event: 'run-resumed', by: { user: 'ann', host: 'desk', pid: 1, token: 1 }, ...at(minutes) }),
  }
}

test('before a node has finished nothing is said', () => {
  const { left, starts } = hearing()
  starts(0, 'a1')

  expect(left.formatTimeLeft(agents(), 3 * minute)).toBeUndefined()
})

test('after the canary: the soak, and the others side by side', () => {
  const { left, starts, finishes } = hearing()
  starts(0, 'a1')
  finishes(4, 'a1')

  expect(left.formatTimeLeft(agents(), 4 * minute)).toBe('about 25 min left') // 5 of soak, 10 nodes of 4 min, 2 at a time
  expect(left.formatTimeLeft(agents(), 7 * minute)).toBe('about 22 min left')
  expect(left.formatProgress(agents({ canaries: 0 }), 4 * minute)).toBe('1 of 11 done, about 20 min left')
})

test('a rollout that widens, or has a bottleneck, takes longer than its limit says', () => {
  const { left, starts, finishes } = hearing()
  starts(0, 'a1')
  finishes(4, 'a1')

  expect(left.formatTimeLeft(agents({ widensEvery: 4 }), 4 * minute)).toBe('about 31 min left') // 3 alone, 7 in pairs
  expect(left.formatTimeLeft(agents({ bottleneck: { service: '/db', turns: 11 } }), 4 * minute)).toBe(
    'about 45 min left',
  )
})

test('further canaries go one at a time', () => {
  const { left, starts, finishes } = hearing()
  starts(0, 'a1')
  finishes(4, 'a1')

  expect(left.formatTimeLeft(agents({ canaries: 3 }), 4 * minute)).toBe('about 29 min left') // 2 × 4, 5 of soak, 8 × 4 / 2
})

test('a node that waited for a person over night does not count', () => {
  const { left, starts, finishes, resumes } = hearing()
  starts(0, 'a1')
  finishes(4, 'a1')
  starts(9, 'a2')
  resumes(600)
  finishes(601, 'a2')

  expect(left.formatTimeLeft(agents({ canaries: 0 }), 601 * minute)).toBe('about 18 min left')
})

test('when all are done nothing is left', () => {
  const { left, starts, finishes } = hearing()
  const one = agents({ lanes: [{ node: 'a1', parts: [] }] })
  starts(0, 'a1')
  finishes(4, 'a1')

  expect(left.formatTimeLeft(one, 4 * minute)).toBeUndefined()
  expect(left.formatProgress(one, 4 * minute)).toBe('1 of 1 done')
})
