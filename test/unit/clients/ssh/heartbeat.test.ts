// When a silent peer is given up, and when a time limit passes, on a fake clock.
import { PassThrough } from 'node:stream'
import type { Client } from 'ssh2'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { minBytesToExtendDeadline, startExtendableDeadline } from '../../../../src/clients/ssh/deadline.ts'
import { NodeUnreachableError } from '../../../../src/clients/ssh/errors.ts'
import { Heartbeat } from '../../../../src/clients/ssh/heartbeat.ts'
import { defaultLoginTimeoutAndKeepalive } from '../../../../src/clients/ssh/host-pool.ts'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

/** It answers pings after so many milliseconds, or never. */
function peer(answersAfter?: number, carrier?: Heartbeat) {
  const socket = new PassThrough()
  const callbacks: (() => void)[] = []
  const answer = () => [callbacks.shift()?.(), socket.emit('data')]
  const ping = () => answersAfter !== undefined && setTimeout(answer, answersAfter)
  const client = { _callbacks: callbacks, _protocol: { ping } } as unknown as Client
  const heartbeat = new Heartbeat(client, socket, defaultLoginTimeoutAndKeepalive, carrier)
  const gaveUp = vi.fn()
  heartbeat.start(gaveUp)
  return { socket, heartbeat, gaveUp }
}

test.each([
  ['directly', () => undefined],
  ['behind a jump host', () => peer(10).heartbeat],
])('a frozen host is given up 15 s after its last byte, %s', async (_, carrier) => {
  const { socket, gaveUp } = peer(undefined, carrier())
  for (let bytes = 0; bytes < 10; bytes++) {
    await vi.advanceTimersByTimeAsync(14_000)
    socket.emit('data')
  }

  await vi.advanceTimersByTimeAsync(14_900)
  expect(gaveUp).not.toHaveBeenCalled()
  await vi.advanceTimersByTimeAsync(200)
  expect(gaveUp).toHaveBeenCalledOnce()
})

test("a ping may wait behind other nodes' data on the line to the jump host", async () => {
  const { gaveUp } = peer(40_000, peer(39_000).heartbeat)

  await vi.advanceTimersByTimeAsync(200_000)

  expect(gaveUp).not.toHaveBeenCalled()
})

test('progress extends a time limit, single bytes do not', async () => {
  const expire = vi.fn()
  const deadline = startExtendableDeadline({ troubleSince: async () => undefined }, 1000, expire)
  for (const bytes of [minBytesToExtendDeadline, minBytesToExtendDeadline, 1]) {
    await vi.advanceTimersByTimeAsync(900)
    deadline.countMovedBytes(bytes)
  }
  expect(expire).not.toHaveBeenCalled()

  await vi.advanceTimersByTimeAsync(101)
  expect(expire).toHaveBeenCalledExactlyOnceWith(undefined)
})

test('a line that keeps lagging ends the wait, and takes the blame', async () => {
  const trouble = new NodeUnreachableError('m1', { what: 'it stalls' })
  const expire = vi.fn()
  startExtendableDeadline({ troubleSince: async () => trouble }, 1000, expire)

  await vi.advanceTimersByTimeAsync(3001)

  expect(expire).toHaveBeenCalledExactlyOnceWith(trouble)
})
