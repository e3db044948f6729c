// S3 and notifications in a company's network: a proxy, names that only some can resolve, a private certificate.
// @module-tag slow
import { execFileSync } from 'node:child_process'
import { createServer } from 'node:http'
import tls from 'node:tls'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { Secret } from '../../../../src/base/secret.ts'
import { sendHttpNotification } from '../../../../src/runs/notify/http-notification.ts'
import { bytesToStream, measureStream } from '../../../../src/store/bytes.ts'
import { createS3Store } from '../../../../src/store/s3.ts'
import { hangLimitMs } from '../../../utils/hang-limit.ts'
import { notInstalled, unless } from '../../../utils/needs.ts'
import { addressOf, doubleStore } from '../../store/double-store.ts'
import { portOf, relay, resolvable } from './company-network.ts'

/** It wants a login, and then answers CONNECT with this status. It forwards nothing. For it, every name leads to this machine. */
async function fakeProxy(status: number, refused: unknown[] = []): Promise<string> {
  const server = createServer((_, answer) => answer.writeHead(405).end()).on('connect', ({ url, headers }, socket) => {
    const answer = headers['proxy-authorization'] === `Basic ${btoa('ops:se@me')}` ? status : 407
    if (answer === 407) refused.push(url)
    socket.on('error', () => {}).write(`HTTP/1.1 ${answer} so\r\n\r\n`)
    if (answer === 200) relay(socket, `http://${url}`)
  })
  return `ops:se%40me@127.0.0.1:${await portOf(server)}`
}

/** A bucket at https://s3.corp.test. */
async function bucket({
  environment = {},
  readLogin = undefined as (() => Promise<Secret>) | undefined,
  certified = ['s3.corp.test'],
  pathStyle = undefined as boolean | undefined,
}) {
  const request = 'req -x509 -newkey ed25519 -nodes -keyout - -subj /CN=test -addext'.split(' ')
  const names = `subjectAltName=${certified.map(name => `DNS:${name}`)}`
  const pem = execFileSync('openssl', [...request, names], { encoding: 'utf8', stdio: 'pipe' })
  const usual = tls.getCACertificates()
  tls.setDefaultCACertificates([pem])
  onTestFinished(() => tls.setDefaultCACertificates(usual))
  const { double } = await doubleStore()
  const port = await portOf(tls.createServer({ key: pem, cert: pem }, socket => relay(socket, double.endpoint)))
  const credentials = { accessKeyId: double.accessKey, secretAccessKey: new Secret(double.secretKey) }
  const options = { ...addressOf(double).options, endpoint: `https://s3.corp.test:${port}`, pathStyle, credentials }
  const warnings = new Set<string>()
  const store = await createS3Store(options, () => new Date(), {
    env: environment,
    readLogin,
    warn: line => warnings.add(line),
  })
  return { double, store, warnings }
}

describe('a bucket', unless(notInstalled(['openssl'])), () => {
  test('that only the proxy reaches takes small objects and large ones', async () => {
    resolvable()
    const { store, warnings } = await bucket({ environment: { HTTPS_PROXY: await fakeProxy(200) }, pathStyle: true })

    const stored = await store.put('large', bytesToStream(Buffer.alloc(6_000_000)))

    expect(await measureStream(await store.get('large'))).toEqual(stored)
    expect([...(await store.check()), ...warnings]).toEqual([])
  })

  test('behind the proxy must have the right certificate', async () => {
    resolvable()
    const { store } = await bucket({
      environment: { HTTPS_PROXY: await fakeProxy(200) },
      certified: ['other.test'],
      pathStyle: true,
    })

    await expect(store.check()).rejects.toThrow('is for another name')
  })

  test('that the proxy refuses is asked directly, with advice', async () => {
    resolvable('s3.corp.test')
    const { store, warnings } = await bucket({ environment: { HTTPS_PROXY: await fakeProxy(403) } })

    await store.check()

    expect([...warnings]).toEqual([
      expect.stringMatching(/^Add s3.corp.test to NO_PROXY: .* the proxy 127.0.0.1:\d+ answered 403\.$/),
      expect.stringContaining('pathStyle: true'),
    ])
  })

  test('that no way reaches names both reasons', async () => {
    resolvable()
    const { store } = await bucket({ environment: { HTTPS_PROXY: await fakeProxy(403) } })

    await expect(store.check()).rejects.toThrow(/the proxy 127.0.0.1:\d+ answered 403; without it: ENOTFOUND/)
  })

  test.for([
    ['HTTPS_PROXY', 'ops:old@'],
    ['proxy.login', ''],
  ])('a refused login in %s is sent once, whatever else the command sends', async ([source, login = '']) => {
    resolvable()
    const refused: unknown[] = []
    const env = { HTTPS_PROXY: (await fakeProxy(200, refused)).replace(/.*@/, login) }
    const readLogin = async () => new Secret('ops:old')
    const { store } = await bucket({ environment: env, readLogin, pathStyle: true })
    const notify = () =>
      sendHttpNotification(
        { url: new Secret('https://chat.corp.test/hook'), method: 'GET' },
        { timeoutMs: hangLimitMs, retryDelaysMs: [0, 0] },
        { env, readLogin, warn() {} },
      )
    const read = () => store.get('key').catch(({ message, suggestion }) => `${message}; ${suggestion}`)

    const troubles = [...(await Promise.all([read(), read(), notify(), read(), notify()])), await read()]

    expect(refused).toHaveLength(1)
    for (const trouble of troubles) {
      expect(trouble).toContain(`refuses the login of ops in ${source}; without it: ENOTFOUND`)
      expect(trouble).toContain(`correct the login in ${source}`)
      expect(trouble).not.toContain('old')
    }
  })

  test('takes the login of the cluster file, and reads it once', async () => {
    resolvable()
    const readLogin = vi.fn(async () => new Secret('ops:se@me'))
    const environment = { HTTPS_PROXY: (await fakeProxy(200)).replace(/.*@/, '') }
    const { store, warnings } = await bucket({ environment, readLogin, pathStyle: true })

    expect([...(await Promise.all([store.check(), store.check()])).flat(), ...warnings]).toEqual([])
    expect(readLogin).toHaveBeenCalledOnce()
  })

  test.for([
    [undefined, 'answered 407 (it wants a login)'],
    [() => Promise.reject(new Error("proxy.login can't be read.")), "was not asked, since proxy.login can't be read;"],
  ] as const)('without a login for the proxy, the advice names proxy.login', async ([readLogin, reason]) => {
    resolvable()
    const environment = { HTTPS_PROXY: (await fakeProxy(200)).replace(/.*@/, '') }
    const { store } = await bucket({ environment, readLogin, pathStyle: true })

    await expect(store.check()).rejects.toMatchObject({
      message: expect.stringContaining(reason),
      suggestion: expect.stringContaining('proxy.login'),
    })
  })

  test('is in the host name wherever that works', async () => {
    resolvable('s3.corp.test', 'backups.s3.corp.test')
    const { double, store, warnings } = await bucket({ certified: ['s3.corp.test', '*.s3.corp.test'] })
    double.habits.add('no path style')

    expect([...(await store.check()), ...warnings]).toEqual([])
  })

  test.for([
    ["can't be resolved", []],
    ["is not in the server's certificate", ['backups.s3.corp.test']],
  ] as const)('is in the path if its host name %s, unless the file forbids it', async ([why, names]) => {
    resolvable('s3.corp.test', ...names)
    const { store, warnings } = await bucket({})

    expect(await store.check()).toEqual([])
    expect([...warnings]).toEqual([
      `Write \`pathStyle: true\` beside the endpoint in the cluster file: backups.s3.corp.test ${why}.`,
    ])
    await expect((await bucket({ pathStyle: false })).store.check()).rejects.toMatchObject({
      suggestion: expect.stringContaining('pathStyle: true'),
    })
  })
})

test.for([
  [200, [], []],
  [503, ['chat.corp.test'], [expect.stringContaining('Add chat.corp.test to NO_PROXY')]],
] as const)('a notification arrives once if a proxy that only tunnels answers %i', async ([status, names, advice]) => {
  resolvable(...names)
  const received: unknown[] = []
  const port = await portOf(createServer(({ url }, answer) => answer.end(String(received.push(url)))))
  const warnings: string[] = []
  const outbound = { env: { http_proxy: await fakeProxy(status) }, warn: (line: string) => warnings.push(line) }
  const url = new Secret(`http://chat.corp.test:${port}/hook?token=1`)

  const trouble = await sendHttpNotification(
    { url, method: 'POST', jsonBody: {} },
    { timeoutMs: 10_000, retryDelaysMs: [] },
    outbound,
  )

  expect({ trouble, received, warnings }).toEqual({ trouble: undefined, received: ['/hook?token=1'], warnings: advice })
})
