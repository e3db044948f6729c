import { expect, test } from 'vitest'
import { type CounterEvent, type MemberState, summarize, type TimedEvent } from './events.ts'

const timed = (...events: readonly CounterEvent[]): readonly TimedEvent[] =>
  events.map((event, index) => ({ ...event, atMs: index * 100 }))
const member = (name: string, mode: MemberState['mode'], epoch?: number): CounterEvent => ({
  type: 'member',
  name,
  mode,
  ...(epoch !== undefined && { epoch }),
})
const write: CounterEvent = { type: 'acknowledged', number: 1 }
const cut: CounterEvent = { type: 'disconnected' }

test('an outage lasts from the write before a lost connection to the write after it', () => {
  const events = timed(write, write, cut, cut, { type: 'expired' }, write, write, cut, write)
  expect(summarize(events)).toMatchObject({ longestOutageMs: 400, totalOutageMs: 600, expiredSessions: 1 })
  expect(summarize(events, 6)).toMatchObject({ totalOutageMs: 200, expiredSessions: 0, acknowledged: 2 })
})

test('a restarted member is down until it serves, and an election takes nobody down', () => {
  const restart = [member('a', 'down'), member('a', 'waiting')]
  expect(summarize(timed(...restart, member('b', 'down')))).toMatchObject({ maxDown: 2, stopped: ['a', 'b'] })
  const inTurn = timed(...restart, member('a', 'follower'), member('b', 'down'), member('a', 'waiting'))
  expect(summarize(inTurn).maxDown).toBe(1)
})

test('elections are counted by the epoch, also one whose leader was never seen', () => {
  const events = timed(member('a', 'leader', 1), member('b', 'leader', 2), write, member('c', 'leader', 4))
  expect(summarize(events, 2)).toMatchObject({ elections: 2, leaders: ['b', 'c'] })
})
