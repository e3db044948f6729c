// What counts as a service that restarts, and is waited for, and what as an answer that makes no sense.
import { duplexPair } from 'node:stream'
import { expect, test } from 'vitest'
import { sendHttpOverTunnel } from '../../../../src/clients/ssh/http-exchange.ts'
import { isTransientOutage } from '../../../../src/cluster/discovery/outage.ts'

/** How an exchange fails with a service that answers so, and hangs up. */
async function failureOf(answer: string): Promise<unknown> {
  const [ours, theirs] = duplexPair()
  theirs.once('data', () => theirs.end(answer))
  const asked = { port: 8080, path: '/v2/apps', timeoutMs: 5000 }
  const line = { troubleSince: async () => undefined, onDrop: () => () => {} }
  return sendHttpOverTunnel({ node: 'm2', address: '10.0.0.12' }, asked, ours, line).catch((error: unknown) => error)
}

test.each([
  ['hangs up without an answer', '', true],
  ['hangs up in the middle of one', 'HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\n{"apps":', true],
  ['speaks something else', 'SSH-2.0-OpenSSH_7.4\r\n', false],
])('a service that %s: %#', async (_how, answer, isAway) => {
  const failure = await failureOf(answer)

  expect(failure).toMatchObject({ node: 'm2', message: 'GET /v2/apps on port 8080 of m2 broke off' })
  expect(isTransientOutage(failure)).toBe(isAway)
})
