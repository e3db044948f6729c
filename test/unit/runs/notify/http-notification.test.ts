// One request to whoever wants to hear of a backup: tried again where that may help, ended in time, and silent about its address.
// @module-tag slow
import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { expect, onTestFinished, test } from 'vitest'
import { Secret } from '../../../../src/base/secret.ts'
import { classifyAnswer, sendHttpNotification } from '../../../../src/runs/notify/http-notification.ts'
import { sendTestNotifications } from '../../../../src/runs/notify/notify.ts'

const quick = { timeoutMs: 10_000, retryDelaysMs: [1, 1] }
const token = 'T0KEN-in-the-path'

interface Receiver {
  readonly url: string
  readonly heard: {
    method: string
    path: string
    authorization: string | undefined
    type: string | undefined
    body: string
  }[]
}

async function receiver(answer: (tried: number, response: ServerResponse) => void): Promise<Receiver> {
  const heard: Receiver['heard'] = []
  const server = createServer(async (request: IncomingMessage, response) => {
    const body = (await request.toArray()).join('')
    const { authorization, 'content-type': type } = request.headers
    heard.push({ method: request.method ?? '', path: request.url ?? '', authorization, type, body })
    answer(heard.length, response)
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  onTestFinished(() => {
    server.closeAllConnections()
    server.close()
  })
  const address = server.address()
  if (typeof address !== 'object' || !address) throw new Error('it does not listen')
  return { url: `http://127.0.0.1:${address.port}`, heard }
}

const status =
  (code: number, headers = {}) =>
  (_: number, response: ServerResponse) =>
    void response.writeHead(code, headers).end()

test('a message arrives as JSON, once', async () => {
  const { url, heard } = await receiver(status(204))

  const trouble = await sendHttpNotification(
    { url: new Secret(`${url}/${token}`), method: 'POST', jsonBody: { text: 'well' } },
    quick,
  )

  expect(trouble).toBeUndefined()
  expect(heard).toMatchObject([
    { method: 'POST', path: `/${token}`, type: 'application/json', body: '{"text":"well"}' },
  ])
})

test('a server in trouble is asked again, and the third answer counts', async () => {
  const { url, heard } = await receiver((tried, response) => void response.writeHead(tried < 3 ? 503 : 200).end())

  expect(await sendHttpNotification({ url: new Secret(url), method: 'GET' }, quick)).toBeUndefined()
  expect(heard).toHaveLength(3)
})

test('Retry-After is waited for', async () => {
  const times: number[] = []
  const { url } = await receiver((tried, response) => {
    times.push(performance.now())
    response.writeHead(tried === 1 ? 429 : 200, { 'retry-after': '1' }).end()
  })

  expect(await sendHttpNotification({ url: new Secret(url), method: 'GET' }, quick)).toBeUndefined()
  expect((times[1] ?? 0) - (times[0] ?? 0)).toBeGreaterThan(900)
})

test.each([
  ['10', 10_000],
  ['86400', 60_000],
  ['Fri, 31 Dec 2100 23:59:59 GMT', 60_000],
  ['Fri, 31 Dec 1999 23:59:59 GMT', 0],
  ['soon', 0],
])('Retry-After: %s is a pause of %i ms', (retryAfter, retryAfterMs) => {
  expect(classifyAnswer({ status: 429, retryAfter, body: '' })).toMatchObject({ retryAfterMs })
})

test.each([
  ['OK', undefined, 1],
  ['OK (not found)', 'it answered that there is no such check', 1],
  ['OK (rate limited)', 'it answered that there were too many pings', 3],
])('200 with %s, as healthchecks.io answers', async (body, trouble, tries) => {
  const { url, heard } = await receiver((_, response) => void response.end(body))

  expect(await sendHttpNotification({ url: new Secret(url), method: 'GET' }, quick)).toBe(trouble)
  expect(heard).toHaveLength(tries)
})

test('an answer whose body never comes still counts', async () => {
  const { url } = await receiver((_, response) => response.writeHead(200, { 'content-length': 14 }).flushHeaders())

  expect(await sendHttpNotification({ url: new Secret(url), method: 'GET' }, quick)).toBeUndefined()
})

test.each([
  ['knows /log', 200, false, ['/check/log'], false],
  ['has no /log', 404, false, ['/check/log', '/check/start'], true],
  ['has its own URL for a start', 200, true, ['/own'], true],
])('the test of a ping service that %s starts no timer, or says so', async (_, first, hasOwn, paths, hasNote) => {
  const { url, heard } = await receiver((tried, response) => void response.writeHead(tried === 1 ? first : 200).end())
  const ping = { url: `${url}/check`, ...(hasOwn && { start: `${url}/own` }) }
  const about = { cluster: { name: 'orchard', id: 'c' }, host: 'control', started: '2026-11-20T02:00:00Z' }

  const [result] = await sendTestNotifications({ ping }, about, { environment: {}, retryPolicy: quick })

  expect(heard.map(({ path }) => path)).toEqual(paths)
  expect([result?.trouble, result?.note !== undefined]).toEqual([undefined, hasNote])
})

test('a refusal is not asked again', async () => {
  const { url, heard } = await receiver(status(404))

  expect(await sendHttpNotification({ url: new Secret(url), method: 'GET' }, quick)).toBe('it answered 404')
  expect(heard).toHaveLength(1)
})

test('a redirection is not followed: a POST would become a GET, and a log-in page answers 200', async () => {
  const { url, heard } = await receiver(status(302, { location: '/login' }))

  expect(await sendHttpNotification({ url: new Secret(url), method: 'POST', jsonBody: {} }, quick)).toContain(
    '302, a redirection',
  )
  expect(heard).toHaveLength(1)
})

test('silence ends after the time limit of each try', async () => {
  const { url, heard } = await receiver(() => undefined)

  const impatient = { timeoutMs: 200, retryDelaysMs: [1, 1] }

  expect(await sendHttpNotification({ url: new Secret(url), method: 'GET' }, impatient)).toBe('no answer within 0.2 s')
  expect(heard).toHaveLength(3)
})

test('user and password of an address go into a header', async () => {
  const { url, heard } = await receiver(status(200))

  expect(
    await sendHttpNotification({ url: new Secret(url.replace('//', '//ops:se%20same@')), method: 'GET' }, quick),
  ).toBeUndefined()
  expect(heard[0]?.authorization).toBe(`Basic ${Buffer.from('ops:se same').toString('base64')}`)
})

test.each([
  [`http://127.0.0.1:1/${token}`],
  [`http://no-such-host.invalid/${token}`],
  [`${token}`],
  [`ftp://127.0.0.1/${token}`],
  [`http://ops:${token}@127.0.0.1:1/`],
])('what goes wrong is said without the address: %s', async url => {
  const trouble = await sendHttpNotification({ url: new Secret(url), method: 'GET' }, quick)

  expect(trouble).toMatch(/^(it could not be reached \(\w+\)|its address is not an http or https URL)$/)
})
