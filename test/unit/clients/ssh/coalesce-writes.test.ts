import { once } from 'node:events'
import { type AddressInfo, connect, createServer } from 'node:net'
import { text } from 'node:stream/consumers'
import { setImmediate } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { coalesceWrites } from '../../../../src/clients/ssh/coalesce-writes.ts'

async function connected() {
  const server = createServer().listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const socket = coalesceWrites(connect((server.address() as AddressInfo).port, '127.0.0.1'))
  const [[peer]] = await Promise.all([once(server, 'connection'), once(socket, 'connect')])
  return { socket, received: text(peer) }
}

test('writes wait for the end of the turn, and no longer', async () => {
  const { socket, received } = await connected()

  socket.write('one')
  await Promise.resolve()
  socket.write('two')
  expect(socket.writableLength).toBe(6)
  await setImmediate()
  expect(socket.writableLength).toBe(0)

  socket.end()
  expect(await received).toBe('onetwo')
})

test('what was written just before the socket is destroyed still arrives', async () => {
  const { socket, received } = await connected()

  socket.write('last')
  socket.destroy()

  expect(await received).toBe('last')
})
