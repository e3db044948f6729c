// Logins to the real sshd. Where ssh gets in and dcosctl can't, the error gives the real reason.
// @module-tag heavy
import { execFileSync, spawn, spawnSync } from 'node:child_process'
import { generateKeyPairSync } from 'node:crypto'
import { copyFileSync, existsSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { userInfo } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { LoginRefusedError } from '../../../../src/clients/ssh/errors.ts'
import type { LoginHistory } from '../../../../src/clients/ssh/host.ts'
import { readSshIdentity } from '../../../../src/clients/ssh/identities.ts'
import { encodeSshString, encodeSshUint32 } from '../../../../src/formats/ssh-wire.ts'
import { hangLimitMs } from '../../../utils/hang-limit.ts'
import { notInstalled, unless } from '../../../utils/needs.ts'
import { scratch } from '../../../utils/scratch.ts'
import { type KeyPair, makeKey } from './keys.ts'
import { reach } from './reach.ts'
import { realSshd, whyNoSshd } from './real-sshd.ts'

const user = userInfo().username
const files = (...keys: readonly KeyPair[]) => keys.map(({ file }) => file)

async function setUp() {
  const folder = scratch()
  vi.stubEnv('HOME', folder)
  onTestFinished(() => void vi.unstubAllEnvs())
  const key = (name: string, passphrase?: string) => makeKey(folder, name, passphrase)
  const [hostKey, good, ...others] = await Promise.all([key('host'), key('good'), key('a'), key('b'), key('c')])

  async function agentWith(...keys: readonly KeyPair[]): Promise<string> {
    const socket = join(folder, 'agent')
    const agent = spawn('/usr/bin/ssh-agent', ['-D', '-a', socket], { stdio: 'ignore' })
    onTestFinished(() => void agent.kill())
    await expect.poll(() => existsSync(socket), { timeout: hangLimitMs }).toBe(true)
    execFileSync('/usr/bin/ssh-add', ['-q', ...files(...keys)], { env: { ...process.env, SSH_AUTH_SOCK: socket } })
    return socket
  }

  /** Tries ssh and dcosctl with the same keys. `error` is undefined if dcosctl gets in. */
  async function logIn(
    settings: string[],
    identities: string[],
    { agent = '', config = '', isJump = false, accepts = good } = {},
  ) {
    const sshd = await realSshd(folder, 'sshd', { hostKey, accepts, settings })
    onTestFinished(() => sshd.stop())
    const { port } = sshd
    const nodes = [{ name: 'm1', port, key: hostKey, ...(isJump && { jumpHosts: `${user}@127.0.0.1:${port}` }) }]
    const hosts = await reach({ folder, nodes, user, identities, agent, config })
    onTestFinished(() => hosts.close())
    const echo = { purpose: 'a test', runAs: 'login', timeoutMs: hangLimitMs } as const
    const error: LoginRefusedError | undefined = await hosts
      .host('m1')
      .then(async host => void expect((await host.run('echo in', echo)).stdout).toBe('in\n'))
      .catch(error => error)
    const options = ['-F', `${folder}/config`, '-oBatchMode=yes', `-oUserKnownHostsFile=${folder}/known_hosts`]
    const ssh = spawnSync(
      'ssh',
      [...options, ...identities.flatMap(file => ['-i', file]), '-p', `${port}`, '127.0.0.1', 'true'],
      {
        env: { ...process.env, SSH_AUTH_SOCK: agent },
      },
    )
    return { error, sshGetsIn: ssh.status === 0 }
  }

  const authority = await key('authority')
  /** Each call replaces the key and its certificate. */
  async function certifiedKey(type = 'ed25519', options: readonly string[] = []) {
    const signed = { ...good, file: join(folder, 'signed') }
    const keygen = (...args: string[]) => execFileSync('/usr/bin/ssh-keygen', ['-q', ...args])
    rmSync(signed.file, { force: true })
    keygen('-t', type, ...(type === 'rsa' ? ['-b', '2048'] : []), '-N', '', '-f', signed.file)
    keygen('-s', authority.file, '-I', 'test', '-n', user, ...options, `${signed.file}.pub`)
    return { signed, trustsAuthority: [`TrustedUserCAKeys ${authority.file}.pub`] }
  }
  return { folder, good, others, key, agentWith, logIn, certifiedKey }
}

const bothGetIn = { error: undefined, sshGetsIn: true }

describe('a login', unless(whyNoSshd ?? notInstalled(['ssh', 'ssh-agent'])), () => {
  test.each([
    [6, 3],
    [4, 2],
  ])('offers no key twice: MaxAuthTries %i, and %i wrong keys as files and in the agent', async (tries, count) => {
    const { good, others, agentWith, logIn } = await setUp()
    const wrong = others.slice(0, count)

    const agent = await agentWith(...wrong, good)

    expect(await logIn([`MaxAuthTries ${tries}`], files(...wrong), { agent })).toEqual(bothGetIn)
  })

  test('offers a key once that is in two files', async () => {
    const { folder, good, key, logIn } = await setUp()
    const wrong = await key('wrong')
    copyFileSync(wrong.file, `${folder}/copy`)

    expect((await logIn(['MaxAuthTries 2'], [wrong.file, `${folder}/copy`, good.file])).error).toBeUndefined()
  })

  test.each(['', 'IdentitiesOnly yes'])(
    'finds an encrypted key without a .pub file in a full agent %j',
    async config => {
      const { good, others, agentWith, logIn } = await setUp()
      const agent = await agentWith(...others, good)
      execFileSync('/usr/bin/ssh-keygen', ['-q', '-p', '-a', '1', '-N', 'open sesame', '-f', good.file])
      rmSync(`${good.file}.pub`)

      expect(await logIn(['MaxAuthTries 2'], [good.file], { agent, config })).toEqual(bothGetIn)
    },
  )

  test('that the server cuts short is a refused login, and says how to offer fewer keys', async () => {
    const { good, others, agentWith, logIn } = await setUp()

    const { error } = await logIn(['MaxAuthTries 2'], [], { agent: await agentWith(...others, good) })

    expect(error).toBeInstanceOf(LoginRefusedError)
    expect(error?.message).toMatch(/hung up after 2 keys .*MaxAuthTries/)
    expect(error?.next.join()).toContain('ssh.identities')
  })

  const places = ['beside the key', 'in the agent', 'alone in the agent', 'in CertificateFile', 'named like a key']
  test.each([
    ...['ed25519', 'ecdsa', 'rsa'].flatMap(type => places.map(place => [type, place])),
    ['ecdsa', 'in CertificateFile, with the key in the agent'],
  ])('works with a certificate for %s %s, through a jump host', async (type, place) => {
    const { folder, agentWith, logIn, certifiedKey } = await setUp()
    const { signed, trustsAuthority } = await certifiedKey(type)
    const elsewhere = `${folder}/elsewhere.pub`
    if (/CertificateFile|named/.test(place)) renameSync(`${signed.file}-cert.pub`, elsewhere)
    const agent = place.includes('agent') ? await agentWith(signed) : ''
    if (agent) for (const end of ['', '-cert.pub']) rmSync(`${signed.file}${end}`, { force: true })
    if (place.startsWith('alone'))
      execFileSync('/usr/bin/ssh-add', ['-qdk', `${signed.file}.pub`], { env: { SSH_AUTH_SOCK: agent } })
    const config = place.includes('CertificateFile')
      ? 'CertificateFile %d/none.pub\nCertificateFile %d/elsewhere.pub'.replaceAll('%d', folder)
      : ''
    const identities = agent ? [] : [signed.file, ...(place.startsWith('named') ? [elsewhere] : [])]

    expect(await logIn(trustsAuthority, identities, { agent, config, isJump: true })).toEqual(bothGetIn)
  })

  test.each(['a file', 'the agent'])('offers an RSA certificate from %s by its old name too', async place => {
    const { agentWith, logIn, certifiedKey } = await setUp()
    const { signed, trustsAuthority } = await certifiedKey('rsa')
    const agent = place === 'the agent' ? await agentWith(signed) : ''
    const asOnCentos7 = 'PubkeyAcceptedKeyTypes ssh-rsa-cert-v01@openssh.com,rsa-sha2-256'

    const { error } = await logIn([...trustsAuthority, asOnCentos7], agent ? [] : files(signed), { agent })

    expect(error).toBeUndefined()
  })

  test('with IdentitiesOnly, offers the agent’s certificate only if it is for a configured key', async () => {
    const { others, agentWith, logIn, certifiedKey } = await setUp()
    const { signed, trustsAuthority } = await certifiedKey()
    const how = { agent: await agentWith(signed), config: 'IdentitiesOnly yes' }
    rmSync(`${signed.file}-cert.pub`)

    expect((await logIn(trustsAuthority, files(signed), how)).error).toBeUndefined()
    expect((await logIn(trustsAuthority, files(...others), how)).error).toBeInstanceOf(LoginRefusedError)
  })

  const lastYear = ['-V', '20200101Z:20200102Z']
  describe.each(['a file', 'the agent'])('with a certificate from %s', place => {
    test.each([
      ['has expired', lastYear, /certificate in .* expired at 2020-01-02 00:00 UTC/, /^renew your SSH certificate/],
      ['is not valid yet', ['-V', '20900101Z:20910101Z'], /is not valid before 2090-01-01/, /^get a certificate/],
      ['is for others', ['-n', 'ann,bob'], /is not for this user, but for ann.* bob/, /^get a certificate/],
      [
        'is for another address',
        ['-O', 'source-address=192.0.2.1'],
        /certificate in [^;]* was not accepted/,
        /log of its sshd/,
      ],
    ])('that %s, says so', async (_, options, reason, advice) => {
      const { agentWith, logIn, certifiedKey } = await setUp()
      const { signed, trustsAuthority } = await certifiedKey('ed25519', options)
      const agent = place === 'the agent' ? await agentWith(signed) : ''

      const { error, sshGetsIn } = await logIn(trustsAuthority, agent ? [] : files(signed), { agent })

      expect(sshGetsIn).toBe(false)
      expect(error?.message).toMatch(reason)
      expect(error?.next.join()).toMatch(advice)
      expect(error?.next.join()).not.toContain('authorized_keys')
    })

    test('that has expired, spends no try on it before a key that works', async () => {
      const { good, agentWith, logIn, certifiedKey } = await setUp()
      const { signed } = await certifiedKey('ed25519', lastYear)
      const agent = place === 'the agent' ? await agentWith(signed, good) : ''

      expect((await logIn(['MaxAuthTries 2'], agent ? [] : files(signed, good), { agent })).error).toBeUndefined()
    })
  })

  test('says that a certificate lacks its key', async () => {
    const { others, logIn, certifiedKey } = await setUp()
    const { signed, trustsAuthority } = await certifiedKey()

    const { error } = await logIn(trustsAuthority, files(...others), {
      config: `CertificateFile ${signed.file}-cert.pub`,
    })

    expect(error?.message).toContain(`there is no usable key for the certificate in ${signed.file}-cert.pub`)
  })

  test('takes a renewed certificate, and its new key, without a restart', async () => {
    const { folder, good, certifiedKey } = await setUp()
    const { signed, trustsAuthority: settings } = await certifiedKey('ed25519', lastYear)
    const sshd = await realSshd(folder, 'sshd', { hostKey: good, accepts: good, settings })
    onTestFinished(() => sshd.stop())
    const nodes = ['m1', 'm2'].map(name => ({ name, port: sshd.port, key: good }))
    const logins: LoginHistory = { certificates: new Map(), refusedBy: new Set() }
    const hosts = await reach({ folder, nodes, user, identities: files(signed), logins })
    onTestFinished(() => hosts.close())
    await expect(hosts.host('m1')).rejects.toThrow('expired')

    await certifiedKey()

    await hosts.host('m2')
    expect([...logins.refusedBy, ...logins.certificates.keys()]).toEqual(['m1', `${signed.file}-cert.pub`])
  })

  test('passes over a certificate in the agent, to a plain key', async () => {
    const { good, agentWith, logIn, certifiedKey } = await setUp()

    expect(await logIn([], [], { agent: await agentWith((await certifiedKey()).signed, good) })).toEqual(bothGetIn)
  })

  const secondFactor = ['PasswordAuthentication yes', 'AuthenticationMethods publickey,password']

  test.each(['a file', 'the agent'])('names a second factor after a key from %s', async place => {
    const { good, others, agentWith, logIn } = await setUp()
    const agent = place === 'the agent' ? await agentWith(good, ...others) : ''

    const { error } = await logIn(secondFactor, agent ? [] : files(good, ...others), { agent })

    expect(error).toBeInstanceOf(LoginRefusedError)
    expect(error?.message).toMatch(/accepts your key for \S+, but also wants password, which dcosctl can't give$/)
    expect(error?.next).toEqual([expect.stringContaining('AuthenticationMethods publickey')])
  })

  test('offers to let ssh log in to a jump host that wants a second factor', async () => {
    const { good, logIn } = await setUp()

    const { error } = await logIn(secondFactor, files(good), { isJump: true })

    expect(error?.next.join('\n')).toMatch(/ssh -fNM -S [\s\S]*ProxyCommand ssh -S \S+ -W %h:%p /)
  })

  test('names what a server wants that takes no keys', async () => {
    const { good, logIn } = await setUp()

    const { error } = await logIn(['PubkeyAuthentication no', 'PasswordAuthentication yes'], files(good))

    expect(error?.message).toMatch(/takes no key for \S+, but wants password/)
  })

  test('gives two keys to a server that wants two', async () => {
    const { good, key, logIn } = await setUp()
    const second = await key('second')
    const accepts = { ...good, public: `${good.public}\n${second.public}` }
    const settings = ['AuthenticationMethods publickey,publickey']

    expect(await logIn(settings, files(good, second), { accepts })).toEqual(bothGetIn)
    expect((await logIn(settings, files(good), { accepts })).error?.message).toContain('but also wants a second key')
  })

  test.each([
    ['RSA', () => generateKeyPairSync('rsa', { modulusLength: 2048 })],
    ['ECDSA', () => generateKeyPairSync('ec', { namedCurve: 'P-256' })],
  ])('works with an %s key in PKCS#8', async (_, generate) => {
    const { folder, good, logIn } = await setUp()
    const file = join(folder, 'pkcs8')
    writeFileSync(file, generate().privateKey.export({ type: 'pkcs8', format: 'pem' }), { mode: 0o600 })
    const accepts = { ...good, public: execFileSync('/usr/bin/ssh-keygen', ['-y', '-f', file], { encoding: 'utf8' }) }

    expect(await logIn([], [file], { accepts })).toEqual(bothGetIn)
  })

  test.each([false, true])('works with nothing but ChaCha20 (through a jump host: %s)', async isJump => {
    const { good, logIn } = await setUp()

    expect(await logIn(['Ciphers chacha20-poly1305@openssh.com'], files(good), { isJump })).toEqual(bothGetIn)
  })
})

describe('a key file that dcosctl can’t use is explained', () => {
  const { privateKey } = generateKeyPairSync('ed25519')
  // The part of a key file that is never encrypted (PROTOCOL.key). Making a real one needs the device.
  const securityKey = Buffer.concat([
    Buffer.from('openssh-key-v1\0'),
    ...['none', 'none', ''].map(encodeSshString),
    encodeSshUint32(1),
    encodeSshString(encodeSshString('sk-ssh-ed25519@openssh.com')),
  ]).toString('base64')

  test.each([
    [
      'with a passphrase',
      privateKey.export({ type: 'pkcs8', format: 'pem', cipher: 'aes-128-cbc', passphrase: 'sesame' }),
      /is encrypted: .*`ssh-add '\S+my key'`/,
    ],
    [
      'in another format',
      privateKey.export({ type: 'pkcs8', format: 'pem' }),
      /convert it with `ssh-keygen -p -f '\S+my key'`/,
    ],
    [
      'of a security key',
      `-----BEGIN OPENSSH PRIVATE KEY-----\n${securityKey}\n-----END OPENSSH PRIVATE KEY-----\n`,
      /is a FIDO security key/,
    ],
  ])('%s', async (_, text, explanation) => {
    const file = join(scratch(), 'my key')
    writeFileSync(file, text)

    expect((await readSshIdentity(file)).unusable).toMatch(explanation)
  })
})
