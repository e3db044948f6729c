// TLS and SASL against a real server that requires SASL, from the cluster file to both clients.
// @module-tag heavy
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import type { Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Duplex } from 'node:stream'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { DcosctlError } from '../../../../src/base/errors.ts'
import {
  AuthFailedError,
  ZookeeperRefusedError,
  ZookeeperTlsError,
} from '../../../../src/clients/zookeeper/session/errors.ts'
import { openZookeeperSession } from '../../../../src/clients/zookeeper/session/session.ts'
import { ensembleFileSchema } from '../../../../src/cluster/config/schema.ts'
import type { ClusterContext } from '../../../../src/cluster/context/cluster-context.ts'
import { toUserFacingError } from '../../../../src/cluster/context/operator-error.ts'
import { provesServiceDown } from '../../../../src/cluster/discovery/outage.ts'
import { withBatchClient } from '../../../../src/cluster/discovery/zookeeper/zookeeper-batch-client.ts'
import {
  fetchZookeeperState,
  ZookeeperUnaskableError,
} from '../../../../src/cluster/discovery/zookeeper/zookeeper-server.ts'
import { buildZookeeperSessionOptions } from '../../../../src/cluster/discovery/zookeeper/zookeeper-session.ts'
import { makeCertificate, openssl } from '../../../utils/certificates.ts'
import { unless } from '../../../utils/needs.ts'
import { makeKey } from '../ssh/keys.ts'
import { reach } from '../ssh/reach.ts'
import { realSshd, whyNoSshd } from '../ssh/real-sshd.ts'
import { dialLoopback } from './ensemble.ts'
import { saslPasswords, securedUnavailable, startSecuredServer } from './secured.ts'
import { thrownBy, until } from './until.ts'

describe('a server with TLS and SASL', unless(securedUnavailable), () => {
  let folder: string
  let server: Awaited<ReturnType<typeof startSecuredServer>>
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'dcosctl-test-'))
    server = await startSecuredServer(folder, ['sessionRequireClientSASLAuth=true'])
  })
  afterAll(async () => {
    await server?.ensemble.stop()
    rmSync(folder, { recursive: true })
  })

  const secret = (value: string) => {
    const file = join(folder, `secret-${Buffer.from(value).toString('hex')}`)
    writeFileSync(file, `${value}\n`)
    return { file }
  }
  const sasl = (user = 'kafka', password = saslPasswords.kafka) => ({ user, password: secret(password) })
  const tls = (more = {}) => ({ ca: server.ca.cert, cert: server.client.cert, key: server.client.key, ...more })
  function signedAgain(...flags: readonly string[]) {
    const [request, cert] = [join(folder, 'again.csr'), join(folder, 'again.crt')]
    openssl('req', '-new', '-key', server.client.key, '-subj', '/CN=client', '-out', request)
    openssl('x509', '-req', '-in', request, '-CA', server.ca.cert, '-CAkey', server.ca.key, '-out', cert, ...flags)
    return tls({ cert })
  }

  /** Each name in `knownAs` is a member, and all lead to the one server, over a stream that is no socket, as with SSH. */
  function connect(zookeeper: { tls?: object; sasl?: object }, knownAs = ['zk1.example.com']) {
    const clientPort = zookeeper.tls ? server.securePort : server.plainPort
    const members = knownAs.map((name, at) => ({
      ...{ name: `zk${at + 1}`, address: `10.0.0.${at + 1}`, knownAs: [name], clientPort },
      ...{ runAs: 'zookeeper', config: '/zoo.cfg', dataDir: '/data' },
    }))
    const cluster = { name: 'zk', id: '0b767f2a-77c7-4076-9e05-c6ad8e28c8a0' }
    const file = ensembleFileSchema.parse({ kind: 'zookeeper', cluster, members, ssh: {}, zookeeper })
    const sockets: Socket[] = []
    const host = {
      async connect(port: number) {
        const socket = await dialLoopback(port, 5000)
        sockets.push(socket)
        const channel = new Duplex({
          read() {},
          write: (chunk, _, done) => void socket.write(chunk, () => done()),
          destroy(error, done) {
            socket.destroy()
            done(error)
          },
        })
        socket.on('data', chunk => channel.push(chunk)).on('close', () => channel.push(null))
        return channel
      },
    }
    const ctx = { file, hosts: { host: async () => host }, cache: new Map() } as unknown as ClusterContext
    const open = async (more = {}) => {
      const session = await openZookeeperSession({ ...(await buildZookeeperSessionOptions(ctx)), ...more })
      onTestFinished(() => session.close())
      return session
    }
    return { ctx, sockets, open, sync: () => withBatchClient(ctx, client => client.sync()) }
  }

  test('srvr and both clients work over mutual TLS, logged in with SASL', async () => {
    const { ctx, open, sync } = connect({ tls: tls(), sasl: sasl() })
    const session = await open()
    const data = Buffer.alloc(900_000, 'x')

    await session.create('/large', data, 'ephemeral')

    expect((await session.get('/large')).data.equals(data)).toBe(true)
    expect(await fetchZookeeperState(ctx, 'zk1')).toMatchObject({ mode: 'standalone' })
    await sync()
  })

  test.each(['yes', 'no'])('TLS works through a real sshd with AllowTcpForwarding %s', unless(whyNoSshd), async how => {
    const [hostKey, accepts] = [await makeKey(folder, `host-${how}`), await makeKey(folder, `user-${how}`)]
    const sshd = await realSshd(folder, how, { hostKey, accepts, settings: [`AllowTcpForwarding ${how}`] })
    onTestFinished(() => sshd.stop())
    const nodes = [{ name: 'zk1', port: sshd.port, key: hostKey }]
    const hosts = await reach({ folder, nodes, user: sshd.user, identities: [accepts.file] })
    onTestFinished(() => hosts.close())
    const over = (settings: object) => ({ ...connect({ tls: settings, sasl: sasl() }).ctx, hosts })
    const data = Buffer.alloc(900_000, 'x')

    // More connections than sshd allows sessions, so each must be closed.
    for (let round = 0; round < 12; round++) await fetchZookeeperState(over(tls()), 'zk1')
    await withBatchClient(over(tls()), client => client.sync())
    const session = await openZookeeperSession(await buildZookeeperSessionOptions(over(tls())))
    await session.create(`/ssh-${how}`, data, 'ephemeral')

    expect((await session.get(`/ssh-${how}`)).data.equals(data)).toBe(true)
    await session.close()
    await thrownBy(ZookeeperUnaskableError, fetchZookeeperState(over({ ca: server.ca.cert }), 'zk1'))
  })

  test('a session logs in again after it has lost its connection', async () => {
    const { open, sockets } = connect({ tls: tls(), sasl: sasl() })
    const session = await open()
    await session.create('/mine', Buffer.alloc(0), 'ephemeral')

    sockets[0]?.destroy()
    await until('a new connection', () => sockets.length > 1 && session.state.kind === 'connected')

    expect(await session.exists('/mine')).toMatchObject({ ephemeralOwner: session.id })
  })

  test.each(Object.entries(saslPasswords))('SASL works without TLS, for %s', async (user, password) => {
    const { open } = connect({ sasl: sasl(user, password) })

    expect(await (await open()).children('/')).toContain('zookeeper')
  })

  test('all paths of a session are relative to its chroot', async () => {
    const { open } = connect({ sasl: sasl() })
    const [outside, inside] = [await open(), await open({ chroot: '/app' })]
    await inside.sync()
    await outside.create('/app', Buffer.from('top'), 'persistent')

    expect(await inside.create('/a', Buffer.alloc(0), 'persistent')).toBe('/a')
    await inside.multi([
      { check: '/a', version: 0 },
      { create: '/b', data: Buffer.alloc(0), mode: 'persistent' },
      { set: '/b', data: Buffer.from('new'), version: 0 },
      { remove: '/a', version: 0 },
    ])

    expect(String((await inside.get('/')).data)).toBe('top')
    expect(await inside.children('/')).toEqual(['b'])
    expect(String((await outside.get('/app/b')).data)).toBe('new')
  })

  test('a wrong password is tried once by each client, and is not shown', async () => {
    const { open, sync, sockets } = connect({ sasl: sasl('kafka', 'not-the-password') })

    const errors = [await thrownBy(AuthFailedError, open()), await thrownBy(AuthFailedError, sync())]

    for (const error of errors)
      expect(error.message).toBe('ZooKeeper did not accept the SASL user kafka with this password')
    expect(sockets).toHaveLength(2)
  })

  test('without a login, the first request says what to add to the cluster file', async () => {
    const { open, sync, sockets } = connect({})
    const session = await open()

    const errors = [
      await thrownBy(ZookeeperRefusedError, session.exists('/')),
      await thrownBy(ZookeeperRefusedError, session.children('/')),
      await thrownBy(ZookeeperRefusedError, sync()),
    ]

    for (const error of errors)
      expect(toUserFacingError(error)).toMatchObject({
        message: expect.stringContaining('requires a login'),
        next: [expect.stringMatching(/Kerberos is not supported.*sasl: \{ user/)],
      })
    expect(sockets).toHaveLength(2)
  })

  test.each([
    ['no client certificate', () => ({ ca: server.ca.cert }), /refused the TLS connection/, /tls\.cert/],
    [
      'a client certificate of another CA',
      () => ({ ca: server.ca.cert, cert: makeCertificate(folder, 'stranger').both }),
      /refused the TLS connection.*may not trust CN=stranger/,
      /tls\.cert/,
    ],
    ['an expired client certificate', () => signedAgain('-days', '0'), /CN=client expired at 2/, /get a new one/],
    [
      'a client certificate for servers only',
      () => signedAgain('-extfile', secret('extendedKeyUsage=serverAuth').file),
      /CN=client is not for clients/,
      /clientAuth/,
    ],
    ["the client's certificate as the CA", () => tls({ ca: server.client.cert }), /not trusted/, /tls\.ca/],
    ['a server of another CA', () => tls({ ca: makeCertificate(folder, 'other').cert }), /not trusted/, /tls\.ca/],
    ['a server of no public CA', () => tls({ ca: undefined }), /not trusted/, /tls\.ca/],
    [
      'a server with another name',
      () => tls({ serverName: 'zk2.example.com' }),
      /is for DNS:zk1.example.com, not for zk2.example.com/,
      /serverName/,
    ],
  ])('%s is a refusal, and no outage', async (_, settings, message, suggestion) => {
    vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', '0')
    onTestFinished(() => void vi.unstubAllEnvs())
    const { ctx, open, sync, sockets } = connect({ tls: settings(), sasl: sasl() })

    const srvr = await thrownBy(ZookeeperUnaskableError, fetchZookeeperState(ctx, 'zk1'))

    expect(srvr).toMatchObject({ message: expect.stringMatching(message), next: [expect.stringMatching(suggestion)] })
    expect(provesServiceDown(srvr)).toBe(false)
    expect((await thrownBy(ZookeeperTlsError, open())).message).toMatch(message)
    expect((await thrownBy(ZookeeperTlsError, sync())).message).toMatch(message)
    expect(sockets).toHaveLength(3)
  })

  test('a member with a wrong certificate is left for the next one', async () => {
    const { open, sync } = connect({ tls: tls(), sasl: sasl() }, ['zk9.example.com', 'zk1.example.com'])

    expect((await open()).state).toEqual({ kind: 'connected', serverName: 'zk2' })
    await sync()
  })

  describe('key stores', () => {
    const at = (name: string) => join(folder, name)
    const keytool = (...args: string[]) =>
      execFileSync('keytool', ['-J-XX:TieredStopAtLevel=1', ...args], { stdio: 'pipe' })
    const exportClient = (name: string, ...more: string[]) =>
      openssl('pkcs12', '-export', '-in', server.client.both, '-out', at(name), '-passout', 'pass:key-secret', ...more)
    const importCa = (name: string, type: string) =>
      keytool(
        '-importcert',
        '-noprompt',
        '-file',
        server.ca.cert,
        '-keystore',
        at(name),
        '-storetype',
        type,
        '-storepass',
        'ca-secret',
      )
    const refusalOf = (settings: object) => thrownBy(DcosctlError, connect({ tls: settings }).open())
    beforeAll(() => {
      exportClient('client.p12')
      openssl('pkey', '-in', server.client.key, '-aes256', '-passout', 'pass:key-secret', '-out', at('locked.key'))
    })

    test('PKCS #12 works, also for a trust store that the printed keytool line made of JKS', async () => {
      importCa('trust.jks', 'JKS')
      const [line = ''] = (await refusalOf({ ca: at('trust.jks') })).next
      keytool(
        ...String(line)
          .replace(/^.* {2}keytool /, '')
          .split(' '),
        '-srcstorepass',
        'ca-secret',
        '-deststorepass',
        'ca-secret',
      )
      const stores = {
        ca: at('trust.p12'),
        caPassword: secret('ca-secret'),
        cert: at('client.p12'),
        keyPassword: secret('key-secret'),
      }

      await connect({ tls: stores, sasl: sasl() }).sync()

      expect((await refusalOf({ ...stores, caPassword: secret('wrong') })).message).toMatch(
        /trust.p12.*password is missing or wrong/,
      )
      expect((await refusalOf({ ...stores, keyPassword: undefined })).message).toMatch(
        /client.p12.*password is missing or wrong/,
      )
    })

    test('a key in PEM may have a password', async () => {
      await connect({ tls: tls({ key: at('locked.key'), keyPassword: secret('key-secret') }), sasl: sasl() }).sync()

      expect((await refusalOf(tls({ key: at('locked.key') }))).message).toMatch(/password is missing or wrong/)
    })

    test("certificates may be in DER, a chain in any order, and the server's own may stand for its CA", async () => {
      for (const name of ['server', 'client'])
        openssl('x509', '-in', at(`${name}.crt`), '-outform', 'DER', '-out', at(`${name}.der`))
      writeFileSync(at('reversed.pem'), [server.ca.cert, server.client.cert].map(path => readFileSync(path)).join(''))

      for (const files of [{ ca: at('server.der'), cert: at('client.der') }, { cert: at('reversed.pem') }])
        await connect({ tls: tls(files), sasl: sasl() }).sync()
    })

    const [passIn, passOut] = ['-passin pass:key-secret', '-passout pass:key-secret']
    const legacy = '-provider legacy -provider default'
    test.each([
      ['cert', `pkcs12 -export -legacy -in client.pem ${passOut}`, `${passIn} ${passOut}`],
      ['ca', `pkcs12 -export -legacy -nokeys -in ca.crt ${passOut}`, passIn],
      ['ca', 'crl2pkcs7 -nocrl -certfile ca.crt', ''],
      ['ca', 'x509 -in ca.crt -trustout -addtrust serverAuth', ''],
      ['key', `pkcs8 -topk8 -v1 PBE-MD5-DES ${legacy} -in client.key ${passOut}`, `${passIn} ${passOut}`],
      ['key', 'pkey -in client.key -outform DER', ''],
    ])('as %s, a file of "openssl %s" works after the printed line', async (key, made, typed) => {
      const run = (line: string) => execFileSync('openssl', line.trim().split(' '), { cwd: folder, stdio: 'pipe' })
      const naming = (name: string) =>
        tls({ ...(key === 'cert' && { key: undefined }), [key]: at(name), keyPassword: secret('key-secret') })
      run(`${made} -out odd`)

      const { next } = await refusalOf(naming('odd'))
      run(`${String(next.at(-1)).split('  openssl ')[1]} ${typed}`)

      await connect({ tls: naming('odd.pem'), sasl: sasl() }).sync()
    })

    test('a key store that is cut, a trust store in its place, and a key of another type are named', async () => {
      writeFileSync(at('cut.p12'), readFileSync(at('client.p12')).subarray(0, 500))
      exportClient('keyless.p12', '-nokeys')
      openssl('genpkey', '-algorithm', 'ed25519', '-out', at('ed25519.key'))
      const keyPassword = secret('key-secret')

      expect((await refusalOf({ cert: at('cut.p12'), keyPassword })).message).toContain('it is damaged')
      expect((await refusalOf({ cert: at('keyless.p12'), keyPassword })).next.join()).toContain('A trust store is')
      expect((await refusalOf(tls({ key: at('ed25519.key') }))).message).toContain('does not belong')
    })

    test.each([
      [() => ({ ca: at('missing.pem') }), /zookeeper.tls.ca \(--tls-ca\): ENOENT/],
      [() => ({ ca: server.ca.key }), /has no certificate/],
      [() => ({ ca: at('jaas.conf') }), /neither PEM nor PKCS #12/],
      [() => ({ cert: server.client.cert }), /has no private key/],
      [() => tls({ key: server.ca.key }), /does not belong to the certificate/],
      [() => tls({ cert: at('client.p12') }), /has its own key/],
    ])('a file that can not be used is a mistake of usage: %#', async (settings, message) => {
      expect(await refusalOf(settings())).toMatchObject({ code: 'USAGE', message: expect.stringMatching(message) })
    })
  })
})
