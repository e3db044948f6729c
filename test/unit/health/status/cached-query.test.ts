// Parts of `dcosctl status --watch` that are slow, fail, or are good for a while.
import { expect, test } from 'vitest'
import { QueryCache } from '../../../../src/health/status/cached-query.ts'

const at = (seconds: number) => new Date(Date.UTC(2026, 10, 20, 5, 0, seconds))
const quick = { timeoutMs: 50, maxAgeMs: 0 }

function createCachedQuery<T>(question: () => Promise<T>, { timeoutMs, maxAgeMs }: typeof quick) {
  const cache = new QueryCache()
  return (now: Date) => cache.startRound(now, timeoutMs)('fact', question, maxAgeMs)
}

test('what can no longer be had is shown as it was, with its time and the reason', async () => {
  const answers = [async () => 'leader', async () => Promise.reject(new Error('m1 is down'))]
  const ask = createCachedQuery(async () => answers.shift()?.(), quick)

  expect(await ask(at(0))).toEqual({ value: 'leader' })
  expect(await ask(at(5))).toEqual({ trouble: 'm1 is down', last: { value: 'leader', at: at(0) } })
})

test('a slow question holds up no round, is not asked twice at once, and its answer counts later', async () => {
  const slow = Promise.withResolvers<string>()
  let questions = 0
  const ask = createCachedQuery(() => {
    questions++
    return slow.promise
  }, quick)

  expect(await ask(at(0))).toEqual({ trouble: 'no answer yet', isPending: true })
  expect(await ask(at(5))).toEqual({ trouble: 'no answer yet', isPending: true })
  slow.resolve('follower')
  expect(await ask(at(10))).toEqual({ value: 'follower' })
  expect(questions).toBe(1)
})

test('while a failed question is asked again, its reason stays', async () => {
  const answers = [async () => Promise.reject(new Error('m1 is down')), () => new Promise<string>(() => {})]
  const ask = createCachedQuery(async () => answers.shift()?.(), quick)

  expect(await ask(at(0))).toEqual({ trouble: 'm1 is down' })
  expect(await ask(at(5))).toEqual({ trouble: 'm1 is down' })
})

test('an answer is asked for again when it is too old, and at once after a failure', async () => {
  const answers = ['first', 'second', new Error('no store'), 'third']
  const ask = createCachedQuery(
    async () => {
      const answer = answers.shift()
      if (answer instanceof Error) throw answer
      return answer
    },
    { timeoutMs: 50, maxAgeMs: 60_000 },
  )

  expect(await ask(at(0))).toEqual({ value: 'first' })
  expect(await ask(at(59))).toEqual({ value: 'first' })
  expect(await ask(at(60))).toEqual({ value: 'second' })
  expect(await ask(at(120))).toMatchObject({ trouble: 'no store', last: { value: 'second' } })
  expect(await ask(at(125))).toEqual({ value: 'third' })
})

test('a look at what has arrived asks nothing', async () => {
  const cache = new QueryCache()
  const slow = Promise.withResolvers<string>()
  const unasked = () => expect.unreachable()
  const answer = cache.startRound(at(0))('slow', () => slow.promise)
  await cache.startRound(at(0))('broken', () => Promise.reject(new Error('m1 is down')))

  expect(await cache.peek('slow', unasked)).toEqual({ trouble: 'no answer yet', isPending: true })
  expect(await cache.peek('broken', unasked)).toEqual({ trouble: 'm1 is down' })
  slow.resolve('follower')
  await answer
  expect(await cache.peek('slow', unasked)).toEqual({ value: 'follower' })
})
