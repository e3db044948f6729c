// A store that has gone silent ends a backup within five minutes; a slow one never does.
// @module-tag slow
import { randomUUID } from 'node:crypto'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { Secret } from '../../../src/base/secret.ts'
import { bytesToStream } from '../../../src/store/bytes.ts'
import { createS3Client } from '../../../src/store/s3-options.ts'
import { defaultS3Timeouts } from '../../../src/store/s3-retry.ts'
import { StoreSilentError, sendUnlessServerStoppedAnswering } from '../../../src/store/s3-silence.ts'
import { addressOf, doubleStore, impatient, shortPatience } from './double-store.ts'

describe('with the usual limits, on a fake clock', () => {
  let server = ''
  beforeEach(() => {
    server = randomUUID()
    vi.useFakeTimers()
  })
  afterEach(() => vi.useRealTimers())

  type Attempt = readonly [outcome: 'answer' | 'timeout', seconds: number]
  /** The SDK begins to watch a socket after 3 s, and Node sees a stalled write at its second look. */
  const stalledUpload: Attempt = ['timeout', 123]
  const unanswered: Attempt = ['timeout', 63]
  const notConnected: Attempt = ['timeout', 10]

  /** Retries as the SDK does. The last attempt repeats. */
  async function request(...attempts: readonly Attempt[]): Promise<'answered' | 'failed'> {
    for (let count = 0; count < defaultS3Timeouts.attempts; count++) {
      const [outcome, seconds] = attempts[count] ?? attempts.at(-1) ?? unanswered
      const error = await sendUnlessServerStoppedAnswering(server, defaultS3Timeouts, signal => {
        const { promise, resolve, reject } = Promise.withResolvers<undefined>()
        const timeout = Object.assign(new Error('timed out'), { name: 'TimeoutError' })
        setTimeout(() => (outcome === 'answer' ? resolve(undefined) : reject(timeout)), seconds * 1000)
        signal.addEventListener('abort', () => reject(signal.reason))
        return promise
      }).catch((thrown: unknown) => thrown)
      if (error === undefined) return 'answered'
      if (error instanceof StoreSilentError) break
    }
    return 'failed'
  }

  async function finish<T>(work: Promise<T>): Promise<T> {
    await vi.runAllTimersAsync()
    return work
  }

  test.each([
    ['stalls uploads', [stalledUpload]],
    ['stalls them at different points', [unanswered, stalledUpload]],
    ['stalls every other one', [stalledUpload, unanswered, stalledUpload]],
    ['stalls the third one', [unanswered, unanswered, stalledUpload]],
    ['takes requests and never answers', [unanswered]],
    ['drops all packets', [stalledUpload, notConnected]],
  ])('a server that %s: four parts and six requests to clean up end within five minutes', async (_, attempts) => {
    async function backUp(): Promise<number> {
      const startedAt = performance.now()
      await Promise.all([request(...attempts), request(...attempts), request(stalledUpload), request(stalledUpload)])
      for (let count = 0; count < 6; count++) await request(unanswered)
      return performance.now() - startedAt
    }

    expect(await finish(backUp())).toBeLessThan(290_000)
  })

  test('after all connections were lost at once, slow retries are not cut', async () => {
    const parts = [request(unanswered, ['answer', 3600]), request(stalledUpload, ['answer', 3600])]

    expect(await finish(Promise.all(parts))).toEqual(['answered', 'answered'])
  })

  test('a part that moves is not cut because another one stalls twice', async () => {
    const parts = [request(['answer', 3600]), request(stalledUpload, stalledUpload, ['answer', 1])]

    expect(await finish(Promise.all(parts))).toEqual(['answered', 'answered'])
  })

  test('a server that answers again has all its time again', async () => {
    const story = async () => [await request(unanswered), await request(['answer', 1]), await request(['answer', 3600])]

    expect(await finish(story())).toEqual(['failed', 'answered', 'answered'])
  })
})

describe('on the double', () => {
  test('a request to a silent server is not tried to the end of its attempts', async () => {
    const { double, store } = await doubleStore({}, { ...impatient, attempts: 100_000, maxSilenceMs: 1000 })
    double.inject({ fault: { name: 'silent', in: 'headers' }, on: 'UploadPart' })

    await expect(store.put('large', bytesToStream(Buffer.alloc(6_000_000)))).rejects.toMatchObject({
      kind: 'unreachable',
      message: expect.stringContaining('does not answer'),
    })
  })

  test('an upload has no limit for its whole time', async () => {
    const { double } = await doubleStore()
    const { options, accessKey, secretKey } = addressOf(double, { ...shortPatience, answerTimeoutMs: 1 })
    const credentials = { accessKeyId: accessKey, secretAccessKey: new Secret(secretKey) }
    const sdk = await import('../../../src/store/s3-sdk.ts')
    const client = createS3Client(sdk, { ...options, credentials }, { env: {}, warn() {} })

    const put = client.send(new sdk.PutObjectCommand({ Bucket: 'backups', Key: 'key', Body: Buffer.alloc(5_000_000) }))

    await expect(put).resolves.toMatchObject({ $metadata: { httpStatusCode: 200 } })
  })
})
