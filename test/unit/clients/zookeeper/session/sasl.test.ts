// The SASL login against servers that a real one can't play. security.test.ts has the real one.
import { Duplex } from 'node:stream'
import { expect, test } from 'vitest'
import { Secret } from '../../../../../src/base/secret.ts'
import { openBatchClient } from '../../../../../src/clients/zookeeper/batch/client.ts'
import { answerDigestChallenge, parseDirectives } from '../../../../../src/clients/zookeeper/session/digest-md5.ts'
import { AuthFailedError, toZookeeperError } from '../../../../../src/clients/zookeeper/session/errors.ts'
import { isDigestMd5Offered, withSaslLogin } from '../../../../../src/clients/zookeeper/session/sasl.ts'
import fc from '../../../../utils/fast-check.ts'
import { thrownBy } from '../until.ts'

const credentials = { user: 'chris', password: new Secret('secret') }
const challenge = 'realm="elwood.innosoft.com",nonce="OA6MG9tEQGm2hh",qop="auth",algorithm=md5-sess,charset=utf-8'

test('the example of RFC 2831', () => {
  const answer = answerDigestChallenge(Buffer.from(challenge), credentials, {
    uri: 'imap/elwood.innosoft.com',
    cnonce: 'OA6MHXh6VqTrRk',
  })

  expect(String(answer?.response)).toContain('response=d388dad90d4bbd760a152321f2143af7')
  expect(answer?.rspauth).toBe('ea40f60335c427b5527b84dbabcdfffd')
})

test('no user name and no nonce adds a directive of its own', async () => {
  const text = fc.string({ unit: fc.constantFrom('"', '\\', ',', '=', 'a', ' '), minLength: 1 })
  await fc.assert(
    fc.property(text, text, (user, nonce) => {
      const asked = Buffer.from(`nonce=${JSON.stringify(nonce)},algorithm=md5-sess`)
      const answer = answerDigestChallenge(asked, { ...credentials, user }, { uri: 'u', cnonce: 'c' })
      const read = parseDirectives(answer?.response ?? Buffer.alloc(0))
      expect([read.get('username'), read.get('nonce'), read.size]).toEqual([user, nonce, 9])
    }),
  )
})

test('random bytes are no challenge', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 3000 }), bytes => {
      expect(answerDigestChallenge(Buffer.from(bytes), credentials, { uri: 'u', cnonce: 'c' })).toBeUndefined()
    }),
  )
})

/** A token, null, or an error code. */
function reply(answer: string | null | number): Buffer {
  const token = Buffer.from(typeof answer === 'string' ? answer : '')
  const head = Buffer.alloc(24)
  head.writeInt32BE(20 + token.length, 0)
  head.writeInt32BE(typeof answer === 'number' ? answer : 0, 16)
  head.writeInt32BE(typeof answer === 'string' ? token.length : -1, 20)
  return Buffer.concat([head, token])
}

test.each([
  ['does not know the password', [challenge, `rspauth=${'0'.repeat(32)}`], /does not know the password/],
  ['lets failed logins in', [challenge, null], /did not accept the SASL user chris/],
  ['has no SASL users', [null], /offers no SASL login/],
  ['wants another mechanism', [-115], /Kerberos, which dcosctl does not support/],
])('a server that %s is refused, and gets no digest password', async (_, answers, message) => {
  const granted = Buffer.alloc(41)
  for (const [at, value] of [
    [0, 37],
    [8, 3000],
    [20, 16],
  ] as const)
    granted.writeInt32BE(value, at)
  const [replies, received] = [[granted, ...answers.map(reply)], [] as Buffer[]]
  const server = new Duplex({
    read() {},
    write(chunk: Buffer, _encoding, done) {
      received.push(chunk)
      server.push(replies.shift())
      done()
    },
  })
  const endpoints = [{ name: 'zk1', connect: async () => withSaslLogin(server, credentials) }]

  const error = await thrownBy(
    AuthFailedError,
    openBatchClient({ endpoints, timeoutMs: 60_000, auth: new Secret('me:mine') }),
  )

  expect(error.message).toMatch(message)
  expect(String(Buffer.concat(received))).not.toMatch(/me:mine|secret/)
})

test.each([
  [challenge, true],
  [null, false],
  [-115, false],
])('a server that begins a login with %s offers DIGEST-MD5: %s', async (answer, isOffered) => {
  const replies = [reply('granted'), reply(answer), null]
  const server = new Duplex({
    read() {},
    write(_chunk, _encoding, done) {
      server.push(replies.shift())
      done()
    },
  })

  expect(await isDigestMd5Offered(server, 60_000)).toBe(isOffered)
})

test('every error code of ZooKeeper 3.9.5 has words', () => {
  const codes = [1, 2, 3, 4, 5, 6, 7, 8, 12, 13, 14, 100, 101, 102, 103, 108, 110, 111, 112, 113, 114, 115]
  const wordsOf = (code: number) => toZookeeperError(-code, 'get /a', 'closed').message

  for (const code of [...codes, 118, 119, 120, 121, 122, 123, 124, 125, 127]) expect(wordsOf(code)).not.toMatch(/\d/)
  expect(wordsOf(999)).toContain('error -999')
})
