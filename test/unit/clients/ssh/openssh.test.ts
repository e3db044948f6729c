// Hosts against the real OpenSSH sshd: what scripts print arrives exactly, whatever the login says in between.
// @module-tag slow

import { execFile, spawn } from 'node:child_process'
import { createHash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { access, mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises'
import { createServer, type Server } from 'node:http'
import { createServer as createTcpServer } from 'node:net'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { shellQuote } from '../../../../src/base/text/shell-quote.ts'
import {
  HostKeyUnknownError,
  PortClosedError,
  SshConnectionLostError,
  UnsupportedSshSettingError,
} from '../../../../src/clients/ssh/errors.ts'
import type { Host, HostPool } from '../../../../src/clients/ssh/host.ts'
import { hangLimitMs } from '../../../utils/hang-limit.ts'
import { unless } from '../../../utils/needs.ts'
import { type KeyPair, makeKey, temporaryFolder } from './keys.ts'
import { reach } from './reach.ts'
import { type RealSshd, realSshd, whyNoSshd } from './real-sshd.ts'

describe('on the real sshd', unless(whyNoSshd), () => {
  let folder: Awaited<ReturnType<typeof temporaryFolder>>
  let hostKey: KeyPair
  let userKey: KeyPair
  let plain: RealSshd
  let closed: RealSshd
  let hosts: HostPool
  let m1: Host
  let web: Server
  let webPort = 0

  beforeAll(async () => {
    folder = await temporaryFolder()
    hostKey = await makeKey(folder.path, 'host_key')
    userKey = await makeKey(folder.path, 'user_key')
    const both = { hostKey, accepts: userKey }
    plain = await realSshd(folder.path, 'plain', both)
    closed = await realSshd(folder.path, 'closed', { ...both, settings: ['AllowTcpForwarding no'] })
    await writeFile(
      join(plain.home, '.bashrc'),
      'echo noise on stdout; echo noise on stderr >&2; printf "no newline at the end"\n',
    )
    const nodes = [
      { name: 'm1', port: plain.port, key: hostKey },
      { name: 'm2', port: closed.port, key: hostKey },
      { name: 'm3', port: closed.port, key: hostKey, jumpHosts: `${plain.user}@127.0.0.1:${plain.port}` },
      {
        name: 'm4',
        port: closed.port,
        key: hostKey,
        jumpHosts: Array(2).fill(`${plain.user}@127.0.0.1:${plain.port}`).join(','),
      },
    ]
    hosts = await reach({ folder: folder.path, nodes, user: plain.user, identities: [userKey.file] })
    m1 = await hosts.host('m1')
    web = createServer((request, response) => {
      if (request.url === '/redirect') return response.writeHead(307, { location: 'http://elsewhere/' }).end()
      let body = ''
      request.on('data', chunk => {
        body += chunk
      })
      request.on('end', () =>
        response.writeHead(200, { 'x-seen': `${request.method} ${request.headers.authorization}` }).end(`got ${body}`),
      )
    })
    await new Promise<void>(resolve => web.listen(0, '127.0.0.1', resolve))
    const address = web.address()
    webPort = typeof address === 'object' && address ? address.port : 0
  })

  afterAll(async () => {
    await hosts.close()
    web.close()
    await Promise.all([plain.stop(), closed.stop()])
    await folder.remove()
  })

  test.each(['m1', 'm2'])(
    'a tunnel to %s that is given up sends nothing more of what it had to hold back',
    async name => {
      const stalled = createTcpServer({ pauseOnConnect: true }).listen(0, '127.0.0.1')
      onTestFinished(() => void stalled.close())
      await once(stalled, 'listening')
      const accepted = once(stalled, 'connection')
      const tunnel = await (await hosts.host(name)).connect(stalled.address().port, { timeoutMs: hangLimitMs })
      const [socket] = await accepted
      // Far more than the window of SSH and the kernel's buffers hold.
      const request = Buffer.alloc(50_000_000)

      tunnel.on('error', () => {}).write(request)
      tunnel.destroy()

      let receivedBytes = 0
      socket.on('data', chunk => (receivedBytes += chunk.length)).on('error', () => {})
      await new Promise(resolve => socket.resume().once('close', resolve))
      expect(receivedBytes).toBeLessThan(request.length / 2)
    },
  )

  test('a noisy .bashrc does not enter what a script prints', async () => {
    const ran = await m1.run('echo "$1|$2"; echo complaint >&2; cat; exit 3', {
      purpose: 'a test',
      runAs: 'root',
      args: ["it's $HOME", 'two\nlines'],
      stdin: Buffer.from('from stdin'),
      timeoutMs: hangLimitMs,
    })

    expect(ran).toEqual({ exit: 3, stdout: "it's $HOME|two\nlines\nfrom stdin", stderr: 'complaint\n' })
  })

  test('neither script nor arguments nor stdin stand in the list of processes', async () => {
    const { stdout } = await m1.run('secret=wort; ps -eo args; : hidden-in-script', {
      purpose: 'a test',
      runAs: 'login',
      args: ['hidden-in-args'],
      stdin: Buffer.from('hidden-in-stdin'),
      timeoutMs: hangLimitMs,
    })

    expect(stdout).toContain('sshd')
    expect(stdout).not.toMatch(/hidden-in-(script|args|stdin)/)
  })

  test('a stream carries every byte, marks in it or not', async () => {
    const bytes = Buffer.concat([
      randomBytes(3_000_000),
      Buffer.from('\nabcdef ready\n\n0123 exit 0\n'),
      randomBytes(7),
    ])
    const file = join(folder.path, 'bytes')
    await writeFile(file, bytes)

    const stdout = await m1.stream(`cat ${shellQuote(file)}`, {
      purpose: 'a test',
      runAs: 'root',
      idleTimeoutMs: hangLimitMs,
    })
    const hash = createHash('sha256')
    for await (const chunk of stdout) hash.update(chunk)

    expect(hash.digest('hex')).toBe(createHash('sha256').update(bytes).digest('hex'))
  })

  test('a conversation gets each answer at once, and nothing after the last', async () => {
    const line = await m1.converse('for turn in 1 2; do read -r word; echo "$1 $word"; done; exit 3', {
      purpose: 'a test',
      runAs: 'root',
      args: ['got'],
      idleTimeoutMs: hangLimitMs,
    })
    const answers = line[Symbol.asyncIterator]()

    for (const word of ['one', 'two']) {
      line.write(`${word}\n`)
      expect(String((await answers.next()).value)).toBe(`got ${word}\n`)
    }
    expect(await answers.next()).toMatchObject({ done: true })
  })

  test('a stream whose script fails ends in an error, never as if it were whole', async () => {
    const stdout = await m1.stream('echo half; echo no space >&2; exit 4', {
      purpose: 'a test',
      runAs: 'root',
      idleTimeoutMs: hangLimitMs,
    })

    await expect(stdout.toArray()).rejects.toMatchObject({ name: 'ScriptFailedError', exit: 4, stderr: 'no space\n' })
  })

  test('the shell of a stream outlives its script, so that a sudo that logs output drops none', async () => {
    // Like that sudo, it passes the output on itself, and stops that when its command ends.
    const logging = `mkfifo "$HOME/log"; exec 3>&1; { IFS= read -r a; IFS= read -r b; printf '%s\\n' "$a" "$b"; sleep 0.3; exec cat; } <"$HOME/log" >&3 2>&- &`
    const sshd = await realSshd(folder.path, 'logging', {
      hostKey,
      accepts: userKey,
      settings: [`ForceCommand ${logging} sh -c "$SSH_ORIGINAL_COMMAND" >"$HOME/log"; kill $!`],
    })
    onTestFinished(() => sshd.stop())
    const nodes = [{ name: 'm1', port: sshd.port, key: hostKey }]
    const pool = await reach({
      folder: join(folder.path, 'logging'),
      nodes,
      user: sshd.user,
      identities: [userKey.file],
    })
    onTestFinished(() => pool.close())

    const stream = await (await pool.host('m1')).stream('cat; echo whole', {
      purpose: 'a test',
      runAs: 'login',
      idleTimeoutMs: hangLimitMs,
    })

    expect(String(Buffer.concat(await stream.toArray()))).toBe('whole\n')
  })

  test('a script that leaves a child behind ends when the script does', async () => {
    const ran = await m1.run(`while [ -d ${shellQuote(folder.path)} ]; do sleep 1; done & echo done`, {
      purpose: 'a test',
      runAs: 'root',
      timeoutMs: hangLimitMs,
    })

    expect(ran).toMatchObject({ exit: 0, stdout: 'done\n' })
  })

  test('thirty scripts at once share the sessions that sshd allows', async () => {
    const ran = await Promise.all(
      Array.from({ length: 30 }, (_, i) =>
        m1.run(`echo ${i}`, { purpose: 'a test', runAs: 'root', timeoutMs: 15_000 }),
      ),
    )

    expect(ran.map(({ stdout }) => stdout.trim())).toEqual(Array.from({ length: 30 }, (_, i) => String(i)))
  })

  test('a file is put whole, with its mode', async () => {
    const path = join(folder.path, "it's a file")
    const bytes = randomBytes(200_000)

    await m1.put(path, bytes, { runAs: 'root', mode: 0o640 })

    expect(await readFile(path)).toEqual(bytes)
    expect((await stat(path)).mode & 0o777).toBe(0o640)
    await expect(m1.put('/nowhere/at/all', bytes, { runAs: 'root', mode: 0o600 })).rejects.toMatchObject({
      name: 'ScriptFailedError',
    })
  })

  test('a put that is cut off half way leaves the old file as it was, and nothing beside it', async () => {
    const own = await temporaryFolder()
    const there = join(own.path, 'there')
    await mkdir(there)
    await writeFile(join(there, 'file'), 'old')
    const nodes = [{ name: 'm1', port: plain.port, key: hostKey }]
    const cut = await reach({ folder: own.path, nodes, user: plain.user, identities: [userKey.file] })
    const host = await cut.host('m1')
    const putting = host.put(join(there, 'file'), Buffer.alloc(150_000_000), { runAs: 'root', mode: 0o600 })
    putting.catch(() => {})
    await vi.waitFor(async () => expect(await readdir(there)).toHaveLength(2), { timeout: hangLimitMs, interval: 2 })

    await cut.close()

    await expect(putting).rejects.toBeInstanceOf(SshConnectionLostError)
    await vi.waitFor(async () => expect(await readdir(there)).toEqual(['file']), hangLimitMs)
    expect(await readFile(join(there, 'file'), 'utf8')).toBe('old')
    await own.remove()
  })

  test('HTTP goes through the connection, and a redirect is an answer', async () => {
    const headers = { authorization: 'token=abc' }

    const answer = await m1.http({
      port: webPort,
      method: 'POST',
      path: '/x',
      headers,
      body: 'hello',
      timeoutMs: hangLimitMs,
    })
    expect(answer).toMatchObject({
      status: 200,
      headers: { 'x-seen': 'POST token=abc' },
      body: Buffer.from('got hello'),
    })

    const redirect = await m1.http({ port: webPort, path: '/redirect', timeoutMs: hangLimitMs })
    expect(redirect).toMatchObject({ status: 307, headers: { location: 'http://elsewhere/' } })
  })

  test('a port where nobody listens is told apart from a refusal', async () => {
    await expect(m1.connect(1, { timeoutMs: hangLimitMs })).rejects.toBeInstanceOf(PortClosedError)
  })

  test('a node behind a jump host is reached through it', async () => {
    const m3 = await hosts.host('m3')

    expect(
      (await m3.run('echo "$SSH_CONNECTION"', { purpose: 'a test', runAs: 'login', timeoutMs: hangLimitMs })).stdout,
    ).toMatch(new RegExp(` ${closed.port}\\n$`))
  })

  test('a chain of jump hosts carries a stream exactly', async () => {
    const stdout = await (await hosts.host('m4')).stream('head -c 5000000 /dev/zero', {
      purpose: 'a test',
      runAs: 'root',
      idleTimeoutMs: hangLimitMs,
    })

    expect(Buffer.concat(await stdout.toArray())).toEqual(Buffer.alloc(5_000_000))
  })

  test('a host without a line in known_hosts is refused, and the error shows its fingerprint and the line to add', async () => {
    const other = await makeKey(folder.path, 'other_key')
    const own = await temporaryFolder()
    const strict = await reach({
      folder: own.path,
      nodes: [{ name: 'm1', port: plain.port, key: { ...other, public: '# nothing' } }],
      user: plain.user,
      identities: [userKey.file],
    })

    const refusal = await strict.host('m1').catch(error => error)

    expect(refusal).toBeInstanceOf(HostKeyUnknownError)
    const wire = Buffer.from(hostKey.public.split(' ')[1] ?? '', 'base64')
    const fingerprint = createHash('sha256').update(wire).digest('base64').replace(/=+$/, '')
    expect(refusal.message).toContain(`ssh-ed25519 SHA256:${fingerprint}`)
    expect(refusal.offered).toEqual({
      host: '127.0.0.1',
      port: plain.port,
      key: wire,
      file: expect.stringMatching(/known_hosts$/),
      oldIn: [],
    })
    const line = `[127.0.0.1]:${plain.port} ${hostKey.public.split(' ').slice(0, 2).join(' ').trim()}`
    expect(refusal.next.at(-1)).toContain(`echo '${line}' >>${own.path}/known_hosts`)
    await strict.close()
    await own.remove()
  })

  test('an encrypted key opens the login where an agent holds it, and IdentitiesOnly keeps the others back', async () => {
    const own = await temporaryFolder()
    const locked = await makeKey(own.path, 'locked', 'open sesame')
    await writeFile(`${locked.file}.pub`, userKey.public) // as if `locked` were the encrypted form of the key that the agent holds
    const socket = join(own.path, 'agent')
    const agent = spawn('/usr/bin/ssh-agent', ['-D', '-a', socket], { stdio: 'ignore' })
    await vi.waitFor(() => access(socket), hangLimitMs)
    await promisify(execFile)('/usr/bin/ssh-add', ['-q', userKey.file], { env: { SSH_AUTH_SOCK: socket } })
    const nodes = [{ name: 'm1', port: plain.port, key: hostKey }]
    const config = 'IdentitiesOnly yes\n'
    const common = { folder: own.path, nodes, user: plain.user, agent: socket, config }

    const held = await reach({ ...common, identities: [locked.file] })
    expect(
      (await (await held.host('m1')).run('echo in', { purpose: 'a test', runAs: 'login', timeoutMs: hangLimitMs }))
        .stdout,
    ).toBe('in\n')
    const stranger = await makeKey(own.path, 'stranger')
    const kept = await reach({ ...common, identities: [stranger.file] })
    await expect(kept.host('m1')).rejects.toThrow('the agent held none of the configured keys')

    await Promise.all([held.close(), kept.close()])
    agent.kill()
    await own.remove()
  })

  test('~/.ssh/config names host, port, user and key; CanonicalizeHostname is refused by name', async () => {
    const own = await temporaryFolder()
    const config = `Host short\n  HostName 127.0.0.1\n  Port ${plain.port}\n  User ${plain.user}\n  IdentityFile ${userKey.file}\nHost odd\n  CanonicalizeHostname yes\n`
    const node = { name: 'a', host: 'short', port: plain.port, key: hostKey }
    const configured = await reach({
      folder: own.path,
      nodes: [node, { ...node, name: 'b', host: 'odd' }],
      user: plain.user,
      identities: [],
      config,
    })

    const a = await configured.host('a')
    expect((await a.run('echo here', { purpose: 'a test', runAs: 'login', timeoutMs: hangLimitMs })).stdout).toBe(
      'here\n',
    )
    await expect(configured.host('b')).rejects.toBeInstanceOf(UnsupportedSshSettingError)
    await expect(configured.host('b')).rejects.toThrow(/config:7: .* CanonicalizeHostname/)
    await configured.close()
    await own.remove()
  })
})
