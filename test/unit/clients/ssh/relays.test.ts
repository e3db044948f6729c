// Where sshd forwards no connections, a program on the node makes them: the same bytes, and nothing is left behind.
// @module-tag slow

import { execFile } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { rm, symlink, writeFile } from 'node:fs/promises'
import { createServer as createWebServer } from 'node:http'
import { type AddressInfo, createServer, type Server } from 'node:net'
import { join } from 'node:path'
import type { Duplex } from 'node:stream'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { ForwardingRefusedError, PortClosedError } from '../../../../src/clients/ssh/errors.ts'
import type { HostPool } from '../../../../src/clients/ssh/host.ts'
import { connectors, leaveOnly, whyNoConnectors } from '../../../utils/connectors.ts'
import { hangLimitMs } from '../../../utils/hang-limit.ts'
import { unless } from '../../../utils/needs.ts'
import { type KeyPair, makeKey, temporaryFolder } from './keys.ts'
import { reach } from './reach.ts'
import { type RealSshd, realSshd, whyNoSshd } from './real-sshd.ts'

const timeoutMs = hangLimitMs
const large = randomBytes(20_000_000)

describe.each(connectors)(
  'with %s, on an sshd that forwards nothing',
  unless(whyNoSshd ?? whyNoConnectors),
  connector => {
    let folder: Awaited<ReturnType<typeof temporaryFolder>>
    let userKey: KeyPair
    let hostKey: KeyPair
    let echo: Server
    let web: Server
    const servers: RealSshd[] = []
    const opened: HostPool[] = []

    beforeAll(async () => {
      folder = await temporaryFolder()
      hostKey = await makeKey(folder.path, 'host_key')
      userKey = await makeKey(folder.path, 'user_key')
      echo = createServer(socket => socket.on('error', () => {}).pipe(socket))
      web = createWebServer((request, response) => {
        if (request.url === '/redirect') return response.writeHead(307, { location: 'http://elsewhere/' }).end()
        if (request.url === '/large') return response.end(large)
        request.pipe(response)
      })
      await Promise.all([echo, web].map(server => once(server.listen(0, '127.0.0.1'), 'listening')))
    })

    afterAll(async () => {
      await Promise.all(opened.map(hosts => hosts.close()))
      await Promise.all(servers.map(server => server.stop()))
      echo.close()
      web.close()
      await folder.remove()
    })

    /** A node with these lines in its sshd_config, too. */
    async function node(name: string, settings: readonly string[], more: Partial<Parameters<typeof reach>[0]> = {}) {
      const keys = { hostKey, accepts: userKey }
      const sshd = await realSshd(folder.path, name, { ...keys, settings: ['AllowTcpForwarding no', ...settings] })
      servers.push(sshd)
      leaveOnly(connector, sshd.bin)
      const nodes = [{ name, port: sshd.port, key: hostKey }]
      const hosts = await reach({ folder: folder.path, nodes, user: sshd.user, identities: [userKey.file], ...more })
      opened.push(hosts)
      return { sshd, hosts, host: await hosts.host(name) }
    }

    const portOf = (server: Server): number => (server.address() as AddressInfo).port

    test('what is sent comes back exactly and at once, also behind a noisy .bashrc', async () => {
      const { sshd, host } = await node('noisy', [])
      await writeFile(join(sshd.home, '.bashrc'), 'echo noise; printf "no newline"; echo Connection refused >&2\n')
      const line = await host.connect(portOf(echo), { timeoutMs })

      for (const sent of [Buffer.from('srvr'), Buffer.from([0, 10, 255, 10]), randomBytes(3_000_000)]) {
        line.write(sent)
        expect((await read(line, sent.length)).equals(sent)).toBe(true)
      }
      line.destroy()
    })

    test('HTTP works as with forwarding: bodies, redirects, large answers', async () => {
      const { host } = await node('web', [])
      const port = portOf(web)

      const posted = await host.http({ port, method: 'POST', path: '/', body: '@/etc/passwd', timeoutMs })
      expect(posted).toMatchObject({ status: 200, body: Buffer.from('@/etc/passwd') })
      expect(await host.http({ port, path: '/redirect', timeoutMs })).toMatchObject({
        status: 307,
        headers: { location: 'http://elsewhere/' },
      })
      expect((await host.http({ port, path: '/large', timeoutMs })).body.equals(large)).toBe(true)
    })

    test('with MaxSessions 1, scripts run beside connections that stay open', async () => {
      const { host } = await node('one-session', ['MaxSessions 1'])

      const lines = await Promise.all([1, 2, 3].map(() => host.connect(portOf(echo), { timeoutMs })))
      const ran = await host.run('echo here', { purpose: 'a test', runAs: 'login', timeoutMs })

      expect(ran.stdout).toBe('here\n')
      for (const line of lines) {
        line.write('still open')
        expect((await read(line, 10)).toString()).toBe('still open')
        line.destroy()
      }
    })

    test('each connection over SSH is checked to lead to the machine that is meant', async () => {
      const checked = vi.fn(async () => {})
      const { host } = await node('checked', [], { afterLogin: checked })
      const line = await host.connect(portOf(echo), { timeoutMs })
      line.destroy()

      expect(checked).toHaveBeenCalledTimes(2)
    })

    test('a port where nobody listens is told apart from one that nobody can ask', async () => {
      const { host } = await node('closed', [])
      await expect(host.connect(1, { timeoutMs })).rejects.toBeInstanceOf(PortClosedError)

      const { sshd, host: bare } = await node('without-bash', [])
      await rm(join(sshd.bin, 'bash'), { force: true })
      await symlink('/bin/false', join(sshd.bin, 'bash'))
      await expect(bare.connect(portOf(echo), { timeoutMs })).rejects.toBeInstanceOf(ForwardingRefusedError)
    })

    test('a node with no way to connect says what it lacks', async () => {
      const { sshd, host } = await node('without-connector', [])
      leaveOnly('nothing', sshd.bin)

      await expect(host.connect(portOf(echo), { timeoutMs })).rejects.toThrow("neither socat nor Nmap's ncat")
    })

    test('the answer of a server that speaks first and then closes arrives, with its end', async () => {
      const { host } = await node('closing', [])
      const service = createServer(socket => socket.on('error', () => {}).end('all of it'))
      await once(service.listen(0, '127.0.0.1'), 'listening')

      const line = await host.connect(portOf(service), { timeoutMs })

      expect(Buffer.concat(await line.toArray()).toString()).toBe('all of it')
      service.close()
    })

    test.each([
      ['the caller leaves', (line: Duplex) => line.destroy()],
      ['the connection is cut', (_: Duplex, hosts: HostPool) => hosts.close()],
      ['the server ends it', (_: Duplex, _hosts: HostPool, served: Duplex) => served.end()],
    ])('nothing is left on the node when %s', async (how, end) => {
      const { host, hosts } = await node(`left-${how.replaceAll(' ', '-')}`, [])
      const served = Promise.withResolvers<Duplex>()
      const service = createServer(socket => served.resolve(socket.on('error', () => {})))
      await once(service.listen(0, '127.0.0.1'), 'listening')
      const port = portOf(service)
      const line = await host.connect(port, { timeoutMs })
      line.on('error', () => {}).resume()
      expect(await relaysTo(port)).not.toBe('')

      await end(line, hosts, await served.promise)

      await vi.waitFor(async () => expect(await relaysTo(port)).toBe(''), { timeout: hangLimitMs })
      service.close()
    })
  },
)

/** So many bytes, which must be all there is. */
async function read(line: Duplex, length: number): Promise<Buffer> {
  let got = Buffer.alloc(0)
  while (got.length < length) {
    const chunk: Buffer | null = line.read()
    if (chunk) got = Buffer.concat([got, chunk])
    else await once(line, 'readable', { signal: AbortSignal.timeout(timeoutMs) })
  }
  return got
}

/** Processes that hold a connection to this port, by the arguments that the relay has. */
async function relaysTo(port: number): Promise<string> {
  const { stdout } = await promisify(execFile)('ps', ['-ww', '-eo', 'pid,args'])
  return stdout
    .split('\n')
    .filter(line => new RegExp(`127\\.0\\.0\\.1[ :]${port}$`).test(line))
    .join('\n')
}
