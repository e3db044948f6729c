// The real sshd behind a ProxyCommand, as with SSM or IAP.
// @module-tag slow
import { randomBytes } from 'node:crypto'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { formatErrorForLog } from '../../../../src/base/debug-log.ts'
import { NodeUnreachableError, SshConnectionLostError } from '../../../../src/clients/ssh/errors.ts'
import { hangLimitMs } from '../../../utils/hang-limit.ts'
import { unless } from '../../../utils/needs.ts'
import { scratch } from '../../../utils/scratch.ts'
import { makeKey, temporaryFolder } from './keys.ts'
import { type Reach, reach } from './reach.ts'
import { type RealSshd, realSshd, whyNoSshd } from './real-sshd.ts'

const keys = await temporaryFolder()
const [hostKey, userKey] = await Promise.all([makeKey(keys.path, 'host'), makeKey(keys.path, 'user')])
afterAll(() => keys.remove())

/** Like the plugin of SSM, it greets before it relays. It writes its process id and arguments into a file. */
const tunnelProgram = `
const [record, host, port] = process.argv.slice(2)
require('node:fs').writeFileSync(record, JSON.stringify({ pid: process.pid, host }))
process.stdout.write('\\nStarting session with SessionId: test\\n')
process.stdin.pipe(require('node:net').connect(port, '127.0.0.1')).pipe(process.stdout)
setInterval(() => {}, 1000)`

const asLogin = { purpose: 'a test', runAs: 'login', timeoutMs: hangLimitMs } as const
const isRunning = (pid: number) => existsSync(`/proc/${pid}`)

describe('through a ProxyCommand', unless(whyNoSshd), () => {
  let sshd: RealSshd
  beforeAll(async () => {
    sshd = await realSshd(keys.path, 'sshd', { hostKey, accepts: userKey })
  })
  afterAll(() => sshd.stop())

  /** TUNNEL in `config` is the command. The node is i-0abc, a name that no DNS knows. */
  async function open(config: string, node: Partial<Reach['nodes'][number]> = {}, pulse: Reach['pulse'] = {}) {
    const folder = scratch()
    writeFileSync(join(folder, 'tunnel.cjs'), tunnelProgram)
    writeFileSync(join(folder, 'aliases'), `compute.1 ${hostKey.public}\n[i-0abc]:${sshd.port} ${hostKey.public}\n`)
    const tunnel = `${process.execPath} ${folder}/tunnel.cjs ${folder}/record %h %p`
    const hosts = await reach({
      folder,
      nodes: [{ name: 'm1', host: 'i-0abc', port: sshd.port, key: hostKey, ...node }],
      user: sshd.user,
      identities: [userKey.file],
      config: `UserKnownHostsFile ${folder}/aliases\n${config.replace('TUNNEL', tunnel)}`,
      pulse,
    })
    onTestFinished(() => hosts.close())
    return { hosts, record: (): { pid: number; host: string } => JSON.parse(readFileSync(`${folder}/record`, 'utf8')) }
  }

  test('megabytes go both ways, and the command ends with the connection', async () => {
    const { hosts, record } = await open('ProxyCommand TUNNEL')
    const text = randomBytes(3_000_000).toString('base64')

    const host = await hosts.host('m1')
    const { stdout } = await host.run('cat', { ...asLogin, stdin: Buffer.from(text), maxOutputBytes: 2 * text.length })

    expect(stdout === text).toBe(true)
    expect(record().host).toBe('i-0abc')
    await hosts.close()
    await expect.poll(() => isRunning(record().pid), { timeout: hangLimitMs }).toBe(false)
  })

  test('the command has a session of its own, which Ctrl-C does not reach', async () => {
    const { hosts, record } = await open('ProxyCommand TUNNEL')
    await hosts.host('m1')

    const [, , , session] = readFileSync(`/proc/${record().pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? []

    expect(Number(session)).toBe(record().pid)
  })

  test('a jump host is reached', async () => {
    const jumpHosts = `${sshd.user}@i-0abc:${sshd.port}`
    const { hosts, record } = await open('Host i-*\n ProxyCommand TUNNEL', { host: '127.0.0.1', jumpHosts })

    expect((await (await hosts.host('m1')).run('echo in', asLogin)).stdout).toBe('in\n')
    expect(record().host).toBe('i-0abc')
  })

  test('the host key is checked, under the HostKeyAlias if there is one', async () => {
    const known = await open('HostKeyAlias compute.1\nProxyCommand TUNNEL', { host: 'other' })
    const unknown = await open('HostKeyAlias compute.2\nStrictHostKeyChecking no\nProxyCommand TUNNEL')

    await known.hosts.host('m1')
    await expect(unknown.hosts.host('m1')).rejects.toMatchObject({
      offered: { host: 'compute.2', port: 22 },
      state: expect.stringContaining('config:3: dcosctl does not follow StrictHostKeyChecking'),
      next: expect.arrayContaining([expect.stringContaining("echo 'compute.2 ssh-ed25519 ")]),
    })
  })

  test('a command that dies loses the connection, and the next call starts another', async () => {
    const { hosts, record } = await open('ProxyCommand TUNNEL')
    const running = (await hosts.host('m1')).run('sleep 5', asLogin)

    process.kill(record().pid, 'SIGKILL')

    await expect(running).rejects.toBeInstanceOf(SshConnectionLostError)
    expect((await (await hosts.host('m1')).run('echo in', asLogin)).stdout).toBe('in\n')
  })

  test('a command that fails is quoted without secrets, and not at all in the debug log', async () => {
    const { hosts } = await open(`ProxyCommand sh -c 'echo "TargetNotConnected: %h token=abcdef" >&2; exit 254'`)

    const error = await hosts.host('m1').catch(error => error)

    expect(error).toBeInstanceOf(NodeUnreachableError)
    expect(error.message).toMatch(
      /ProxyCommand in .*config:2: it ended with exit 254: TargetNotConnected: i-0abc token=\*{3}$/,
    )
    expect(error.next[0]).toMatch(/^see why: {2}ssh -F \S+config -p \d+ \S+@i-0abc true$/)
    expect(formatErrorForLog(error)).toMatch(/exit 254$/)
  })

  test('a missing program is named, also for an account without a shell', async () => {
    vi.stubEnv('SHELL', '/usr/sbin/nologin')
    onTestFinished(() => void vi.unstubAllEnvs())
    const { hosts } = await open('ProxyCommand no-such-tunnel %h')

    await expect(hosts.host('m1')).rejects.toMatchObject({
      message: expect.stringMatching(/exit 127: .*no-such-tunnel/),
      next: [expect.stringContaining('PATH')],
    })
  })

  test('a command that stays silent is given up', async () => {
    const { hosts } = await open('ProxyCommand sleep 600', {}, { connectTimeoutMs: 200 })

    await expect(hosts.host('m1')).rejects.toThrow(/ProxyCommand in .*: no login within 0.2 s/)
  })
})
