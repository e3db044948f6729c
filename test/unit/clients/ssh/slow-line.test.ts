// A transfer that moves is never cut, however long it takes. A line that stalls says nothing about a service.
// @module-tag heavy
import { once } from 'node:events'
import { mkdir, stat } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, type TestContext, test } from 'vitest'
import { NodeTimeoutError, SshConnectionLostError } from '../../../../src/clients/ssh/errors.ts'
import { uploadInChunks } from '../../../../src/cluster/context/upload-chunks.ts'
import { bytesToStream as onePiece } from '../../../../src/store/bytes.ts'
import { unless } from '../../../utils/needs.ts'
import { type KeyPair, makeKey, temporaryFolder } from './keys.ts'
import { reach } from './reach.ts'
import { type RealSshd, realSshd, whyNoSshd } from './real-sshd.ts'
import { slowLine } from './slow-line.ts'

/** The rate is fixed, so each transfer takes at least 8 s: more than every limit here. A slow machine only adds to that. */
const bytesPerSecond = 500_000
const totalBytes = 4_000_000
const timeoutMs = 3000
const pulse = { connectTimeoutMs: 40_000, keepaliveIntervalMs: 2000, keepaliveMisses: 1 }
const names = ['m1', 'm2']

describe.concurrent.each(['directly', 'through a jump host'])('%s', unless(whyNoSshd), way => {
  let folder: Awaited<ReturnType<typeof temporaryFolder>>
  let key: KeyPair
  let sshd: RealSshd
  let port = 0
  const web = createServer(({ url }, response) => url === '/large' && response.end(Buffer.alloc(totalBytes)))

  beforeAll(async () => {
    folder = await temporaryFolder()
    key = await makeKey(folder.path, 'key')
    sshd = await realSshd(folder.path, 'node', { hostKey: key, accepts: key })
    await once(web.listen(0, '127.0.0.1'), 'listening')
    port = (web.address() as AddressInfo).port
  })

  afterAll(async () => {
    web.close().closeAllConnections()
    await sshd.stop()
    await folder.remove()
  })

  /** Logs in to both nodes at full speed. */
  async function open({ onTestFinished }: TestContext, keepalive = pulse) {
    const line = await slowLine(sshd.port)
    const own = join(folder.path, String(line.port))
    await mkdir(own)
    const route = way === 'directly' ? { port: line.port } : { port: sshd.port, jumpHosts: `127.0.0.1:${line.port}` }
    const nodes = [...names.map(name => ({ name, key, ...route })), { name: 'jump', key, port: line.port }]
    const hosts = await reach({ folder: own, nodes, user: sshd.user, identities: [key.file], pulse: keepalive })
    onTestFinished(() => hosts.close().finally(line.close))
    return { rate: line.rate, hosts, own, m1: await hosts.host('m1'), m2: await hosts.host('m2') }
  }

  test('the pieces of a restore arrive on the first try', async context => {
    const { rate, hosts, own, m1 } = await open(context)
    rate.up = bytesPerSecond
    const files = names.map(name => ({ host: () => hosts.host(name), runAs: 'login', path: join(own, name) }) as const)

    await uploadInChunks(files, onePiece(Buffer.alloc(totalBytes / 2)))

    expect((await stat(join(own, 'm2'))).size).toBe(totalBytes / 2)
    expect(await hosts.host('m1')).toBe(m1)
  })

  test("a script's input may take longer than its time limit, and an idle node stays connected", async context => {
    const { rate, m1, m2, hosts } = await open(context)
    rate.up = bytesPerSecond

    const ran = await m1.run('wc -c', {
      purpose: 'counting',
      runAs: 'login',
      stdin: Buffer.alloc(totalBytes),
      timeoutMs,
    })

    expect(Number(ran.stdout)).toBe(totalBytes)
    expect(await hosts.host('m2')).toBe(m2)
  })

  test('a download ends, and an idle node stays connected', async context => {
    const { rate, m1, m2, hosts } = await open(context)
    rate.down = bytesPerSecond

    const stream = await m1.stream(`head -c ${totalBytes} /dev/zero`, {
      purpose: 'reading',
      runAs: 'login',
      idleTimeoutMs: timeoutMs,
    })

    expect(Buffer.concat(await stream.toArray()).length).toBe(totalBytes)
    expect(await hosts.host('m2')).toBe(m2)
  })

  test('a large answer may take longer than the time limit of its request', async context => {
    const { rate, m1 } = await open(context)
    rate.down = bytesPerSecond

    expect((await m1.http({ port, path: '/large', timeoutMs })).body.length).toBe(totalBytes)
  })

  test('a silent service has passed its time limit, a stalled line has lost its connection', async context => {
    const { rate, m1 } = await open(context)
    await expect(m1.http({ port, path: '/silent', timeoutMs: 500 })).rejects.toBeInstanceOf(NodeTimeoutError)

    rate.up = 0
    await expect(m1.http({ port, path: '/large', timeoutMs: 500 })).rejects.toBeInstanceOf(SshConnectionLostError)
  })

  test('a request outlasts a stall that is longer than its time limit', async context => {
    const { rate, m1 } = await open(context, { ...pulse, keepaliveMisses: 30 })
    rate.up = 0
    setTimeout(() => Object.assign(rate, { up: 1e9 }), 2 * timeoutMs)

    expect((await m1.http({ port, path: '/large', timeoutMs })).status).toBe(200)
  })
})
