// What a caller sees when the line, the host or sudo misbehaves; against a fake SSH server whose faults have names.
// @module-tag heavy

import { chmod, mkdir, rm, writeFile } from 'node:fs/promises'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { inspect } from 'node:util'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { Secret } from '../../../../src/base/secret.ts'
import {
  HostKeyChangedError,
  LoginRefusedError,
  NodeOperationCancelledError,
  NodeTimeoutError,
  NodeUnreachableError,
  SshConnectionLostError,
  SudoRefusedError,
  TooMuchOutputError,
} from '../../../../src/clients/ssh/errors.ts'
import type { HostPool } from '../../../../src/clients/ssh/host.ts'
import { hangLimitMs } from '../../../utils/hang-limit.ts'
import { type FakeServer, type FakeServerOptions, fakeServer } from './fake-server.ts'
import { type KeyPair, makeKey, temporaryFolder } from './keys.ts'
import { type Reach, reach } from './reach.ts'

let folder: Awaited<ReturnType<typeof temporaryFolder>>
let hostKey: KeyPair
let userKey: KeyPair
let server: FakeServer | undefined
let hosts: HostPool | undefined

beforeEach(async () => {
  folder = await temporaryFolder()
  hostKey = await makeKey(folder.path, 'host_key')
  userKey = await makeKey(folder.path, 'user_key')
})

afterEach(async () => {
  vi.useRealTimers()
  await hosts?.close()
  await server?.close()
  hosts = undefined
  server = undefined
  await folder.remove()
})

async function open(
  how: Partial<Reach> = {},
  faults: Partial<FakeServerOptions> = {},
): Promise<{ hosts: HostPool; server: FakeServer }> {
  server = await fakeServer({ hostKey, accepts: userKey, ...faults })
  const nodes = [{ name: 'm1', port: server.port, key: hostKey }]
  hosts = await reach({ folder: folder.path, nodes, user: 'core', identities: [userKey.file], ...how })
  return { hosts, server }
}

/** From here on, these timers run only when the test advances them. Sockets and processes stay real. */
function stopClock(): void {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'setInterval', 'clearInterval', 'performance'] })
}

/** A sudo for these tests: it asks for the password `right`, or refuses as the real one does. Not the real sudo. */
async function simulatedSudo(body: string): Promise<Readonly<Record<string, string>>> {
  const bin = join(folder.path, 'bin')
  await mkdir(bin, { recursive: true })
  const strip =
    'while [ $# -gt 0 ]; do case $1 in -n|-S) shift;; -p) shift 2;; --) shift; break;; *) break;; esac; done'
  await writeFile(join(bin, 'sudo'), `#!/bin/sh\n${body}\n${strip}\nexec "$@"\n`)
  await chmod(join(bin, 'sudo'), 0o755)
  return { PATH: `${bin}:${process.env.PATH}` }
}

const asksForPassword = `tries=3
while [ $tries -gt 0 ]; do
  printf %s "$3" >&2
  IFS= read -r said || { echo "sudo: no password was provided" >&2; exit 1; }
  [ "$said" = right ] && break
  tries=$((tries - 1)); echo "A badpass_message of this site." >&2
done
[ $tries -gt 0 ] || { echo "sudo: 3 incorrect password attempts" >&2; exit 1; }`

test('a line that drops in mid-command rejects what was under way, and the next call dials again', async () => {
  const { hosts, server } = await open()
  const m1 = await hosts.host('m1')
  const running = m1.run('echo begun; sleep 30', { purpose: 'a test', runAs: 'login', timeoutMs: hangLimitMs })
  const stdout = await m1.stream('echo first; sleep 30', {
    purpose: 'a test',
    runAs: 'login',
    idleTimeoutMs: hangLimitMs,
  })
  await new Promise(resolve => stdout.once('readable', resolve))

  server.drop()

  await expect(running).rejects.toBeInstanceOf(SshConnectionLostError)
  await expect(stdout.toArray()).rejects.toBeInstanceOf(SshConnectionLostError)
  await expect(m1.run('true', { purpose: 'a test', runAs: 'login', timeoutMs: hangLimitMs })).rejects.toBeInstanceOf(
    SshConnectionLostError,
  )
  const again = await hosts.host('m1')
  expect(await again.run('echo back', { purpose: 'a test', runAs: 'login', timeoutMs: hangLimitMs })).toMatchObject({
    stdout: 'back\n',
  })
  expect(server.logins).toBe(2)
})

test('a line that nobody uses is closed, and the next call dials again', async () => {
  const sockets = () => process.getActiveResourcesInfo().filter(kind => kind === 'TCPSocketWrap').length
  stopClock()
  const { hosts, server } = await open({ closeIdleAfterMs: 100 })
  const before = sockets()
  const m1 = await hosts.host('m1')
  await m1.run('true', { purpose: 'a test', runAs: 'login', timeoutMs: hangLimitMs })

  await vi.advanceTimersByTimeAsync(200)
  vi.useRealTimers()

  await expect.poll(sockets).toBe(before)
  await expect(m1.run('true', { purpose: 'a test', runAs: 'login', timeoutMs: hangLimitMs })).rejects.toBeInstanceOf(
    SshConnectionLostError,
  )
  const again = await hosts.host('m1')
  expect(await again.run('echo back', { purpose: 'a test', runAs: 'login', timeoutMs: hangLimitMs })).toMatchObject({
    stdout: 'back\n',
  })
  expect(server.logins).toBe(2)
})

test('a plan logs in once, however long it leaves a node alone', async () => {
  stopClock()
  const { hosts, server } = await open({ closeIdleAfterMs: 100, keepsIdle: () => true })
  await hosts.host('m1')

  await vi.advanceTimersByTimeAsync(500)
  vi.useRealTimers()

  await (await hosts.host('m1')).run('true', { purpose: 'a test', runAs: 'login', timeoutMs: hangLimitMs })
  expect(server.logins).toBe(1)
})

test('keys and known_hosts are read once, however often nodes are dialled', async () => {
  const { hosts, server } = await open()
  const m1 = await hosts.host('m1')
  for (const file of [userKey.file, join(folder.path, 'known_hosts'), join(folder.path, 'config')]) await rm(file)

  server.drop()

  await expect(
    m1.run('sleep 30', { purpose: 'a test', runAs: 'login', timeoutMs: hangLimitMs }),
  ).rejects.toBeInstanceOf(SshConnectionLostError)
  const again = await hosts.host('m1')
  expect(await again.run('echo back', { purpose: 'a test', runAs: 'login', timeoutMs: hangLimitMs })).toMatchObject({
    stdout: 'back\n',
  })
})

test('a line with a command under way is not idle, however long it says nothing', async () => {
  stopClock()
  const { hosts, server } = await open({ closeIdleAfterMs: 40 })
  const m1 = await hosts.host('m1')
  const gate = join(folder.path, 'gate')
  const script = `until [ -e ${gate} ]; do sleep 0.05; done; echo done`
  const stdout = await m1.stream(script, { purpose: 'a test', runAs: 'login', idleTimeoutMs: hangLimitMs })

  await vi.advanceTimersByTimeAsync(500)
  vi.useRealTimers()
  await writeFile(gate, '')

  expect((await stdout.toArray()).join('')).toBe('done\n')
  expect(server.logins).toBe(1)
})

test('closing lets go of a frozen host at once: a socket that waited for its answer would keep the process from ending', async () => {
  const sockets = () => process.getActiveResourcesInfo().filter(kind => kind === 'TCPSocketWrap').length
  const { hosts, server } = await open()
  await hosts.host('m1')
  const onBothSides = sockets()
  server.freeze()

  await hosts.close()

  await expect.poll(sockets).toBeLessThan(onBothSides)
})

test('a frozen host is an error after the keepalive ran out, not a wait without end', async () => {
  stopClock()
  const { hosts, server } = await open({ pulse: { keepaliveIntervalMs: 100, keepaliveMisses: 2 } })
  const m1 = await hosts.host('m1')
  const stdout = await m1.stream('sleep 30', { purpose: 'a test', runAs: 'login', idleTimeoutMs: hangLimitMs })

  server.freeze()
  await vi.advanceTimersByTimeAsync(2 * hangLimitMs)

  await expect(stdout.toArray()).rejects.toBeInstanceOf(SshConnectionLostError)
})

test('a port that accepts and never speaks is unreachable after the connect deadline', async () => {
  const silent = createServer(() => {})
  await new Promise<void>(resolve => silent.listen(0, '127.0.0.1', resolve))
  const address = silent.address()
  const port = typeof address === 'object' && address ? address.port : 0
  const { hosts } = await open({ nodes: [{ name: 'm1', port, key: hostKey }], pulse: { connectTimeoutMs: 200 } })

  await expect(hosts.host('m1')).rejects.toBeInstanceOf(NodeUnreachableError)
  silent.close()
})

test.each(['', 'Not allowed at this time\r\n'])(
  "a server that says %j and hangs up may be one of OpenSSH's penalties",
  async said => {
    const blocking = createServer(socket =>
      socket
        .resume()
        .on('error', () => {})
        .end(said),
    )
    await new Promise<void>(resolve => blocking.listen(0, '127.0.0.1', resolve))
    const { hosts } = await open({
      nodes: [{ name: 'm1', port: (blocking.address() as AddressInfo).port, key: hostKey }],
    })

    const error = await hosts.host('m1').catch(error => error)

    blocking.close()
    expect(error.next).toContainEqual(expect.stringContaining('blocks your address'))
  },
)

test('a node that opens no session fails at the deadline of the call', async () => {
  const { hosts } = await open({}, { silentSessions: true })
  const m1 = await hosts.host('m1')

  await expect(m1.run('true', { purpose: 'a test', runAs: 'login', timeoutMs: 200 })).rejects.toBeInstanceOf(
    NodeTimeoutError,
  )
})

test('a script that takes too long, prints too much or is called off ends with an error of its own', async () => {
  const { hosts } = await open()
  const m1 = await hosts.host('m1')
  const signal = AbortSignal.timeout(200)

  await expect(m1.run('sleep 30', { purpose: 'a test', runAs: 'login', timeoutMs: 300 })).rejects.toBeInstanceOf(
    NodeTimeoutError,
  )
  await expect(
    m1.run('yes', { purpose: 'a test', runAs: 'login', timeoutMs: hangLimitMs, maxOutputBytes: 10_000 }),
  ).rejects.toBeInstanceOf(TooMuchOutputError)
  await expect(
    m1.run('sleep 30', { purpose: 'a test', runAs: 'login', timeoutMs: hangLimitMs, signal }),
  ).rejects.toBeInstanceOf(NodeOperationCancelledError)
  stopClock()
  const stdout = await m1.stream('echo once; sleep 30', { purpose: 'a test', runAs: 'login', idleTimeoutMs: 2_000 })
  await new Promise(resolve => stdout.once('readable', resolve))
  await vi.advanceTimersByTimeAsync(2_000)
  vi.useRealTimers()
  await expect(stdout.toArray()).rejects.toBeInstanceOf(NodeTimeoutError)
  expect(await m1.run('echo still fine', { purpose: 'a test', runAs: 'login', timeoutMs: hangLimitMs })).toMatchObject({
    exit: 0,
  })
})

test('a reader who rests is not taken for a silent script', async () => {
  const { hosts } = await open()
  const m1 = await hosts.host('m1')
  stopClock()
  const stdout = await m1.stream('head -c 20000000 /dev/zero', {
    purpose: 'a test',
    runAs: 'login',
    idleTimeoutMs: 60_000,
  })
  while (stdout.readableLength < stdout.readableHighWaterMark) await nextTurn()

  await vi.advanceTimersByTimeAsync(60_500)
  // A limit that has expired first asks whether the connection is alive.
  await m1.run('true', { purpose: 'a test', runAs: 'login', timeoutMs: 60_000 })
  // With a full window, ssh2's server can lose the exit mark on stderr. A timer then ends the stream.
  vi.useRealTimers()

  let size = 0
  for await (const chunk of stdout) size += chunk.length
  expect(size).toBe(20_000_000)
})

test('callers at the same time share one login', async () => {
  const { hosts, server } = await open()

  await Promise.all(Array.from({ length: 10 }, () => hosts.host('m1')))

  expect(server.logins).toBe(1)
})

test('what the first look at a node throws is what callers get, and the next call looks again', async () => {
  let wrong = true
  const afterLogin = async () => {
    if (wrong) throw new Error('detect_ip says 10.0.0.9')
  }
  const { hosts, server } = await open({ afterLogin })

  await expect(hosts.host('m1')).rejects.toThrow('detect_ip says 10.0.0.9')
  wrong = false
  expect((await hosts.host('m1')).name).toBe('m1')
  expect(server.logins).toBe(2)
})

test('a host that shows another key than the known one is refused, and both fingerprints are told', async () => {
  const another = await makeKey(folder.path, 'another_key')
  const { hosts } = await open({}, { hostKey: another })

  const refusal = await hosts.host('m1').catch(error => error)

  expect(refusal).toBeInstanceOf(HostKeyChangedError)
  expect(refusal.message.match(/SHA256:\S+/g)).toHaveLength(2)
  expect(refusal.next.join()).toContain('dcosctl node trust')
})

test('a login that no key opens says what was tried; an encrypted key names ssh-add', async () => {
  const stranger = await makeKey(folder.path, 'stranger')
  const locked = await makeKey(folder.path, 'locked', 'open sesame')
  const { hosts } = await open({ identities: [stranger.file, locked.file] })

  const refusal = await hosts.host('m1').catch(error => error)

  expect(refusal).toBeInstanceOf(LoginRefusedError)
  expect(refusal.message).toContain(`${stranger.file} was not accepted`)
  expect(refusal.message).toContain(`ssh-add ${locked.file}`)
})

test('a refused login is not repeated at once: newer OpenSSH would block the address', async () => {
  const { hosts } = await open({ identities: [(await makeKey(folder.path, 'stranger')).file] })

  const refusal = await hosts.host('m1').catch(error => error)

  await expect(hosts.host('m1')).rejects.toBe(refusal)
})

test('a sudo that requires a password gets it on stdin, and it is seen nowhere', async () => {
  const { hosts, server } = await open(
    { sudoPassword: new Secret('right') },
    { env: await simulatedSudo(asksForPassword) },
  )
  const m1 = await hosts.host('m1')

  const ran = await m1.run('cat; ps -eo args', {
    purpose: 'a test',
    runAs: 'root',
    stdin: Buffer.from('for the script\n'),
    timeoutMs: hangLimitMs,
  })

  expect(ran.stdout).toMatch(/^for the script\n/)
  expect(ran.stdout + ran.stderr + server.commands.join()).not.toContain('right\n')
  expect(server.commands[0]).toContain('sudo -S')
})

test('a password that sudo did not ask for does not reach the script', async () => {
  const { hosts } = await open({ sudoPassword: new Secret('right') }, { env: await simulatedSudo(':') })
  const m1 = await hosts.host('m1')

  const ran = await m1.run('cat', {
    purpose: 'a test',
    runAs: 'root',
    stdin: Buffer.from('only this'),
    timeoutMs: hangLimitMs,
  })

  expect(ran).toEqual({ exit: 0, stdout: 'only this', stderr: '' })
})

test('a wrong password for sudo is an error that does not repeat it', async () => {
  const { hosts } = await open({ sudoPassword: new Secret('wr0ng') }, { env: await simulatedSudo(asksForPassword) })
  const m1 = await hosts.host('m1')

  const refusal = await m1
    .run('true', { purpose: 'a test', runAs: 'root', timeoutMs: hangLimitMs })
    .catch(error => error)

  expect(refusal).toBeInstanceOf(SudoRefusedError)
  expect(refusal.message).toContain('does not take the password')
  expect(inspect(refusal, { depth: 9 })).not.toContain('wr0ng')
})

test.each([
  ['sudo: a password is required', /requires a password for core/],
  ['core is not in the sudoers file.', /may not use sudo/],
  ['sudo: sorry, you must have a tty to run sudo', /requiretty/],
  ['sudo: interactive authentication is required', /requires a password for core/],
  ["sudo-rs: I'm sorry core. I'm afraid I can't do that", /may not use sudo/],
  ['sudo: PAM account management error: Permission denied', /sudo on m1 refuses core: .*PAM account management/],
])('sudo that says "%s" is told apart', async (said, expected) => {
  const { hosts } = await open({}, { env: await simulatedSudo(`echo "${said}" >&2; exit 1`) })
  const m1 = await hosts.host('m1')

  const refusal = await m1
    .run('true', { purpose: 'a test', runAs: 'root', timeoutMs: hangLimitMs })
    .catch(error => error)

  expect(refusal).toBeInstanceOf(SudoRefusedError)
  expect(refusal.message).toMatch(expected)
})
