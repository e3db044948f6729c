// Four-letter words: what real servers print is read, and what is no such answer is named.

import { connect, createServer, type Server } from 'node:net'
import type { Duplex } from 'node:stream'
import { afterEach, expect, test } from 'vitest'
import {
  parseSrvr,
  sendSrvrCommand,
  ZookeeperNotServingError,
} from '../../../../../src/clients/zookeeper/session/four-letter.ts'
import { hangLimitMs } from '../../../../utils/hang-limit.ts'

const servers: Server[] = []
afterEach(() => {
  for (const server of servers.splice(0)) server.close()
})

/** A line to a server that answers like this. */
async function lineTo(answer: (word: string, line: Duplex) => void): Promise<Duplex> {
  const server = createServer(socket => {
    socket.on('error', () => {})
    socket.once('data', word => answer(word.toString(), socket))
  })
  servers.push(server)
  await new Promise<void>(resolve => server.listen(0, '127.0.0.1', resolve))
  const address = server.address()
  if (address === null || typeof address === 'string') throw new Error('no port')
  return connect(address.port, '127.0.0.1')
}

/** As ZooKeeper 3.4.14 prints it. */
const srvr = `Zookeeper version: 3.4.14-4c25d480e66aadd371de8bd2fd8da255ac140bcf, built on 03/06/2019 16:18 GMT
Latency min/avg/max: 0/0/12
Received: 5
Sent: 4
Connections: 1
Outstanding: 0
Zxid: 0x500000a1b
Mode: follower
Node count: 9
`

test('srvr tells mode, zxid, version, build and the number of znodes', () => {
  expect(parseSrvr(srvr)).toEqual({
    mode: 'follower',
    zxid: 0x500000a1bn,
    version: '3.4.14',
    build: '3.4.14-4c25d480e66aadd371de8bd2fd8da255ac140bcf, built on 03/06/2019 16:18 GMT',
    znodes: 9,
  })
})

test("Debian's version text, with a variable left in it, is read", () => {
  const text = srvr.replace(/version: .*/, `version: 3.8.0-\${mvngit.commit.id}, built on 2022-02-25 08:49 UTC`)
  expect(parseSrvr(text)).toMatchObject({ version: '3.8.0' })
})

test('a text without a mode or a zxid is refused by its first words', () => {
  expect(() => parseSrvr('<html>502')).toThrow(/no zxid.*<html>502/)
  expect(() => parseSrvr(srvr.replace('follower', 'confused'))).toThrow(/no mode/)
})

test('an answer is read to its end, in pieces', async () => {
  const line = await lineTo((word, socket) => {
    socket.write(`${word}: it said\n`)
    setImmediate(() => socket.end(srvr))
  })
  expect(await sendSrvrCommand(line, hangLimitMs)).toEqual(parseSrvr(srvr))
})

test('a server without a quorum is told from one that is down', async () => {
  const line = await lineTo((_, socket) => socket.end('This ZooKeeper instance is not currently serving requests\n'))
  await expect(sendSrvrCommand(line, hangLimitMs)).rejects.toThrow(ZookeeperNotServingError)
})

test('a server that may not answer is named as such', async () => {
  const line = await lineTo((_, socket) => socket.end('srvr is not executed because it is not in the whitelist.\n'))
  await expect(sendSrvrCommand(line, hangLimitMs)).rejects.toThrow(/not in its whitelist/)
})

test('a silent server, an endless one and one that hangs up each end in an error', async () => {
  await expect(sendSrvrCommand(await lineTo(() => {}), 100)).rejects.toThrow(/no whole answer within 100 ms/)
  await expect(sendSrvrCommand(await lineTo((_, socket) => socket.end()), hangLimitMs)).rejects.toThrow(
    /without an answer/,
  )
  const endless = await lineTo((_, socket) => socket.write(Buffer.alloc(3 * 1024 * 1024, 'x')))
  await expect(sendSrvrCommand(endless, hangLimitMs)).rejects.toThrow(/longer than/)
})
