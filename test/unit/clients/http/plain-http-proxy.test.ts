// http:// addresses behind a proxy: the real Squid, and proxies whose refusals look like those of a server.
// @module-tag heavy
import { createServer, type RequestListener, request } from 'node:http'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { Secret } from '../../../../src/base/secret.ts'
import { sendHttpNotification } from '../../../../src/runs/notify/http-notification.ts'
import { bytesToStream, measureStream } from '../../../../src/store/bytes.ts'
import { createS3Store } from '../../../../src/store/s3.ts'
import { hangLimitMs } from '../../../utils/hang-limit.ts'
import { unless } from '../../../utils/needs.ts'
import { addressOf, doubleStore } from '../../store/double-store.ts'
import { portOf, resolvable } from './company-network.ts'
import { type RealSquid, realSquid, squidUnavailable } from './real-squid.ts'

function behind(proxy: string) {
  const warnings = new Set<string>()
  return { warnings, outbound: { env: { HTTP_PROXY: proxy }, warn: (line: string) => void warnings.add(line) } }
}

async function bucket(host: string, proxy: string, { secret = '', pathStyle = true as boolean | 'unset' } = {}) {
  const { double } = await doubleStore()
  const { warnings, outbound } = behind(proxy)
  const options = {
    ...addressOf(double).options,
    endpoint: `http://${host}:${new URL(double.endpoint).port}`,
    pathStyle: pathStyle === 'unset' ? undefined : pathStyle,
    credentials: { accessKeyId: double.accessKey, secretAccessKey: new Secret(secret || double.secretKey) },
  }
  return { store: await createS3Store(options, () => new Date(), outbound), warnings }
}

/** Sends pings to a server that answers with `status`, and lets caches keep that for an hour. */
async function ping(host: string, proxy: string, { status = 200, times = 1 } = {}) {
  const received: string[] = []
  const server = createServer(({ url, headers }, answer) => {
    received.push(`${url}${headers['proxy-authorization'] ?? ''}`)
    answer.writeHead(status, { 'cache-control': 'public, max-age=3600', 'content-length': 2 }).end('OK')
  })
  const url = new Secret(`http://${host}:${await portOf(server)}/ping`)
  const { warnings, outbound } = behind(proxy)
  let trouble: string | undefined
  for (let sent = 0; sent < times; sent++)
    trouble ??= await sendHttpNotification(
      { url, method: 'GET' },
      { timeoutMs: hangLimitMs, retryDelaysMs: [] },
      outbound,
    )
  return { trouble, received, warnings: [...warnings] }
}

describe('behind Squid, which allows CONNECT only to port 443', unless(squidUnavailable), () => {
  let squid: RealSquid
  beforeAll(async () => {
    squid = await realSquid(
      ['s3.corp.test', 'chat.corp.test', 'members.corp.test'],
      [
        'auth_param basic program HELPERS/basic_fake_auth',
        'acl members dstdomain -n members.corp.test',
        'acl ops proxy_auth ops',
        'http_access deny members !ops',
      ],
    )
  })
  afterAll(() => squid.stop())

  test('every ping arrives, without CONNECT and past the cache', async () => {
    resolvable()

    const result = await ping('chat.corp.test', squid.address, { times: 2 })

    expect(result).toEqual({ trouble: undefined, received: ['/ping', '/ping'], warnings: [] })
    await expect
      .poll(() => squid.requests().filter(line => line.includes('chat.')), { timeout: hangLimitMs })
      .toEqual(Array(2).fill(expect.stringMatching(/^GET 200 http:\/\/chat.corp.test:\d+\/ping$/)))
  })

  test('the proxy gets its login, and the server does not', async () => {
    resolvable()

    expect(await ping('members.corp.test', `ops:secret@${squid.address}`)).toMatchObject({ received: ['/ping'] })
    expect((await ping('members.corp.test', squid.address)).trouble).toMatch(/answered 407 \(it wants a login\)/)
  })

  test('a login that it refuses is sent once', async () => {
    resolvable()
    const { outbound } = behind(`guest:secret@${squid.address}`)
    const notify = (path: string) =>
      sendHttpNotification(
        { url: new Secret(`http://members.corp.test:9/${path}`), method: 'GET' },
        { timeoutMs: hangLimitMs, retryDelaysMs: [0] },
        outbound,
      )

    const troubles = await Promise.all([notify('once'), notify('once'), notify('once')])

    expect(troubles).toEqual(Array(3).fill(expect.stringContaining('refuses the login of guest in HTTP_PROXY')))
    await expect
      .poll(() => squid.requests().filter(line => line.endsWith('/once')), { timeout: hangLimitMs })
      .toEqual(['GET 407 http://members.corp.test:9/once'])
  })

  test('a ping that it refuses is sent directly, once', async () => {
    resolvable('inside.corp.test')

    expect(await ping('inside.corp.test', squid.address)).toEqual({
      trouble: undefined,
      received: ['/ping'],
      warnings: [expect.stringMatching(/^Add inside.corp.test to NO_PROXY: .* answered 403\.$/)],
    })
  })

  test('a bucket that only it reaches takes large objects, and gives back the newest bytes', async () => {
    resolvable()
    const { store, warnings } = await bucket('s3.corp.test', squid.address)

    for (const bytes of [Buffer.alloc(11_000_000), Buffer.from('one'), Buffer.from('two')]) {
      const stored = await store.put('a/key', bytesToStream(bytes))
      expect(await measureStream(await store.get('a/key'))).toEqual(stored)
    }

    expect([...(await store.check()), ...warnings]).toEqual([])
    expect(squid.requests().filter(line => /^CONNECT .* s3\./.test(line))).toEqual([])
  })

  test('the bucket goes into the path if Squid has no way to its host name', async () => {
    resolvable()
    const { store, warnings } = await bucket('s3.corp.test', squid.address, { pathStyle: 'unset' })

    expect([...(await store.check()), ...warnings]).toEqual([expect.stringContaining('pathStyle: true')])
  })

  test('a refusal by S3 is not blamed on it', async () => {
    resolvable('s3.corp.test')
    const { store, warnings } = await bucket('s3.corp.test', squid.address, { secret: 'wrong' })

    const error = await store.get('key').catch(error => error)

    expect(error.message).toContain('the secret is not the right one')
    expect(`${error.message} ${error.suggestion} ${[...warnings]}`).not.toMatch(/proxy/i)
  })

  test('a bucket that it refuses is reached directly, and Squid is not asked again', async () => {
    resolvable('minio.corp.test')
    const { store, warnings } = await bucket('minio.corp.test', squid.address)

    await store.put('key', bytesToStream(Buffer.alloc(3_000_000)))
    await store.check()

    expect([...warnings]).toEqual([expect.stringMatching(/^Add minio.corp.test to NO_PROXY/)])
    expect(squid.requests().filter(line => line.includes('minio.')).length).toBeLessThanOrEqual(2)
  })

  test('a bucket that no route reaches names the proxy and NO_PROXY', async () => {
    resolvable()
    const { store } = await bucket('minio.corp.test', squid.address)

    await expect(store.check()).rejects.toMatchObject({
      message: expect.stringContaining(`the proxy ${squid.address} answered 403; without it: ENOTFOUND`),
      suggestion: expect.stringContaining('NO_PROXY'),
    })
  })
})

const page = '<html>blocked</html>'

/** It accepts CONNECT, and then answers in the tunnel with a page of its own. */
async function filteringProxy(onForward: RequestListener): Promise<string> {
  const server = createServer(onForward).on('connect', (_, socket) => {
    socket.on('error', () => {}).write('HTTP/1.1 200 Connection established\r\n\r\n')
    socket.once('data', () =>
      socket.end(`HTTP/1.1 403 Forbidden\r\ncontent-type: text/html\r\nconnection: close\r\n\r\n${page}`),
    )
  })
  return `127.0.0.1:${await portOf(server)}`
}

describe('behind a proxy that answers in place of the server', () => {
  test.each<[string, RequestListener]>([
    ['has no way to it', (_, answer) => answer.writeHead(502).end(page)],
    ['hangs up', ({ socket }) => socket.destroy()],
    ['stays silent', () => {}],
  ])('a bucket is reached directly if the proxy %s', async (_, onForward) => {
    resolvable('s3.corp.test')
    const { store, warnings } = await bucket('s3.corp.test', await filteringProxy(onForward))

    expect([...(await store.check()), ...warnings]).toEqual([expect.stringMatching(/^Add s3.corp.test to NO_PROXY/)])
  })

  test('a bucket is reached directly if the proxy hangs up in its tunnel', async () => {
    resolvable('s3.corp.test')
    const proxy = createServer((_, answer) => answer.writeHead(405).end()).on('connect', (_, socket) => {
      socket.once('data', () => socket.destroy()).write('HTTP/1.1 200 Connection established\r\n\r\n')
    })
    const { store, warnings } = await bucket('s3.corp.test', `127.0.0.1:${await portOf(proxy)}`)

    expect([...(await store.check()), ...warnings]).toEqual([expect.stringMatching(/^Add s3.corp.test to NO_PROXY/)])
  })

  test('a request is repeated if the proxy finds the server down for a moment', async () => {
    resolvable()
    let failures = 2
    const proxy = await filteringProxy((incoming, answer) => {
      if (failures-- > 0) return void answer.writeHead(503).end(page)
      const { method, headers, url = '' } = incoming
      const forwarded = request(url.replace('s3.corp.test', '127.0.0.1'), { method, headers }, reply =>
        reply.pipe(answer.writeHead(reply.statusCode ?? 502, reply.headers)),
      )
      incoming.pipe(forwarded)
    })
    const { store, warnings } = await bucket('s3.corp.test', proxy)

    expect([...(await store.check()), ...warnings]).toEqual([])
  })

  test.for([302, 403, 404])('its %i counts as the answer, and the errors name the proxy and NO_PROXY', async status => {
    resolvable('s3.corp.test', 'chat.corp.test')
    const proxy = await filteringProxy((_, answer) => answer.writeHead(status).end(page))
    const { store } = await bucket('s3.corp.test', proxy)

    await expect(store.check()).rejects.toMatchObject({
      message: expect.stringContaining(`through the proxy ${proxy}`),
      suggestion: expect.stringMatching(/^have the proxy allow s3.corp.test, or add that to NO_PROXY/),
    })
    expect(await ping('chat.corp.test', proxy)).toMatchObject({
      trouble: expect.stringMatching(new RegExp(`${status}.* through the proxy ${proxy}.*NO_PROXY`)),
      received: [],
    })
  })

  test('a server that fails on the direct route too is no reason to avoid the proxy', async () => {
    resolvable('chat.corp.test')
    const proxy = await filteringProxy((_, answer) => answer.writeHead(503).end())

    const result = await ping('chat.corp.test', proxy, { status: 503 })

    expect(result).toMatchObject({ trouble: expect.stringMatching(/^it answered 503/), warnings: [] })
  })
})
