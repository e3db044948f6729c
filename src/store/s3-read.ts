// Reads an object from S3 and continues where a broken connection stopped.

import { Readable } from 'node:stream'
import type { GetObjectCommandOutput } from '@aws-sdk/client-s3'
import { ignoreMissing, OperationError } from '../base/errors.ts'
import type { ByteRange } from './store.ts'

type Open = (rangeHeaders: { readonly Range?: string; readonly IfMatch?: string }) => Promise<GetObjectCommandOutput>
type ErrorWrapper = <T>(s3Request: () => Promise<T>) => Promise<T>

/** The number of consecutive broken connections to tolerate without receiving a byte. */
const maxDrops = 3

/**
 * Returns an S3 object's bytes as a stream that resumes after a broken connection. The object is opened at once, so
 * that a missing one fails here and not while it is read.
 */
export async function openResumableS3Body(
  range: ByteRange | undefined,
  getObject: Open,
  withStoreErrors: ErrorWrapper,
): Promise<AsyncIterable<Uint8Array>> {
  const rangeStart = range?.from ?? 0
  if (range?.to !== undefined && range.to <= rangeStart) return Readable.from([])
  const response = await withStoreErrors(() =>
    ignoreMissing(getObject(range === undefined ? {} : { Range: rangeOf(rangeStart, range.to) }), isRangePastEnd),
  )
  return response === undefined ? Readable.from([]) : read(response, rangeStart, range?.to, getObject, withStoreErrors)
}

function rangeOf(startOffset: number, endExclusive: number | undefined): string {
  return `bytes=${startOffset}-${endExclusive === undefined ? '' : endExclusive - 1}`
}

/** Status 416 means that the range begins after the end of the object. We then return an empty stream. */
const isRangePastEnd = (error: unknown): boolean => error instanceof Error && error.name === 'InvalidRange'

async function* read(
  firstResponse: GetObjectCommandOutput,
  from: number,
  requestedEnd: number | undefined,
  getObject: Open,
  withStoreErrors: ErrorWrapper,
): AsyncGenerator<Uint8Array> {
  const { ETag, ContentLength } = firstResponse
  const end = ContentLength === undefined ? undefined : from + ContentLength
  const reopenAtPosition = () =>
    withStoreErrors(() =>
      getObject({ Range: rangeOf(position, requestedEnd ?? end), ...(ETag === undefined ? {} : { IfMatch: ETag }) }),
    )
  let bodyIterator = bodyOf(firstResponse)
  let position = from
  try {
    for (let dropsWithoutProgress = 0; ;) {
      const { chunk, dropped } = await next(bodyIterator)
      if (chunk !== undefined) {
        dropsWithoutProgress = 0
        position += chunk.byteLength
        yield chunk
      } else if (dropped === undefined && (end === undefined || position === end)) {
        return
      } else if (++dropsWithoutProgress > maxDrops || end === undefined) {
        const cause = dropped ?? new OperationError(`the body ended after ${position - from} of ${ContentLength} bytes`)
        await withStoreErrors(() => Promise.reject(cause))
      } else {
        bodyIterator = bodyOf(await reopenAtPosition())
      }
    }
  } finally {
    await bodyIterator.return?.()
  }
}

function bodyOf({ Body }: GetObjectCommandOutput): AsyncIterator<Uint8Array> {
  if (!(Body instanceof Readable)) throw new OperationError('the server answered without a body')
  return Body[Symbol.asyncIterator]()
}

async function next(bodyIterator: AsyncIterator<Uint8Array>): Promise<{ chunk?: Uint8Array; dropped?: unknown }> {
  try {
    const { done, value } = await bodyIterator.next()
    return done ? {} : { chunk: value }
  } catch (readError) {
    return { dropped: readError }
  }
}
