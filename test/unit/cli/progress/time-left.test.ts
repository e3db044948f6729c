// The estimate of how long a rolling still takes.
import { expect, test } from 'vitest'
import { timeLeft } from '../../../../src/cli/progress/time-left.ts'
import type { Rolling } from '../../../../src/plan/types.ts'

const minute = 60_000

function agents(rules: Partial<Rolling> = {}): Rolling {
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
  const left = timeLeft()
  const at = (minutes: number) => ({ at: new Date(minutes * minute).toISOString() })
  return {
    left,
    starts: (minutes: number, node: string) =>
      left.hear({ event: 'lane-started', rolling: 'agents', node, because: '', ...at(minutes) }),
    finishes: (minutes: number, node: string) =>
      left.hear({ event: 'lane-finished', rolling: 'agents', node, ...at(minutes) }),
    resumes: (minutes: number) =>
      left.hear({ event: 'run-resumed', by: { user: 'ann', host: 'desk', pid: 1, token: 1 }, ...at(minutes) }),
  }
}

test('before a node has finished nothing is said', () => {
  const { left, starts } = hearing()
  starts(0, 'a1')

  expect(left.of(agents(), 3 * minute)).toBeUndefined()
})

test('after the canary: the soak, and the others side by side', () => {
  const { left, starts, finishes } = hearing()
  starts(0, 'a1')
  finishes(4, 'a1')

  expect(left.of(agents(), 4 * minute)).toBe('about 25 min left') // 5 of soak, 10 nodes of 4 min, 2 at a time
  expect(left.of(agents(), 7 * minute)).toBe('about 22 min left')
  expect(left.say(agents({ canaries: 0 }), 4 * minute)).toBe('1 of 11 done, about 20 min left')
})

test('further canaries go one at a time', () => {
  const { left, starts, finishes } = hearing()
  starts(0, 'a1')
  finishes(4, 'a1')

  expect(left.of(agents({ canaries: 3 }), 4 * minute)).toBe('about 29 min left') // 2 × 4, 5 of soak, 8 × 4 / 2
})

test('a node that waited for a person over night does not count', () => {
  const { left, starts, finishes, resumes } = hearing()
  starts(0, 'a1')
  finishes(4, 'a1')
  starts(9, 'a2')
  resumes(600)
  finishes(601, 'a2')

  expect(left.of(agents({ canaries: 0 }), 601 * minute)).toBe('about 18 min left')
})

test('when all are done nothing is left', () => {
  const { left, starts, finishes } = hearing()
  const one = agents({ lanes: [{ node: 'a1', parts: [] }] })
  starts(0, 'a1')
  finishes(4, 'a1')

  expect(left.of(one, 4 * minute)).toBeUndefined()
  expect(left.say(one, 4 * minute)).toBe('1 of 1 done')
})
