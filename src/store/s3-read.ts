// Reads an object from S3 and continues where a broken connection stopped.

import { Readable } from 'node:stream'
import type { GetObjectCommandOutput } from '@aws-sdk/client-s3'
import { Failed, ifThere } from '../base/errors.ts'
import type { ByteRange } from './store.ts'

type Open = (headers: { readonly Range?: string; readonly IfMatch?: string }) => Promise<GetObjectCommandOutput>
type Told = <T>(work: () => Promise<T>) => Promise<T>

/** The number of consecutive broken connections to tolerate without receiving a byte. */
const mostDrops = 3

/** Opens the object at once, so that a missing one fails here and not while it is read. */
export async function s3Body(range: ByteRange | undefined, open: Open, told: Told): Promise<AsyncIterable<Uint8Array>> {
  const from = range?.from ?? 0
  if (range?.to !== undefined && range.to <= from) return Readable.from([])
  const first = await told(() =>
    ifThere(open(range === undefined ? {} : { Range: rangeOf(from, range.to) }), isBehindTheEnd),
  )
  return first === undefined ? Readable.from([]) : read(first, from, range?.to, open, told)
}

function rangeOf(from: number, to: number | undefined): string {
  return `bytes=${from}-${to === undefined ? '' : to - 1}`
}

/** Status 416 means that the range begins after the end of the object. We then return an empty stream. */
const isBehindTheEnd = (error: unknown): boolean => error instanceof Error && error.name === 'InvalidRange'

async function* read(
  first: GetObjectCommandOutput,
  from: number,
  to: number | undefined,
  open: Open,
  told: Told,
): AsyncGenerator<Uint8Array> {
  const { ETag, ContentLength } = first
  const end = ContentLength === undefined ? undefined : from + ContentLength
  const again = () =>
    told(() => open({ Range: rangeOf(position, to ?? end), ...(ETag === undefined ? {} : { IfMatch: ETag }) }))
  let body = bodyOf(first)
  let position = from
  try {
    for (let drops = 0; ; ) {
      const { chunk, dropped } = await next(body)
      if (chunk !== undefined) {
        drops = 0
        position += chunk.byteLength
        yield chunk
      } else if (dropped === undefined && (end === undefined || position === end)) {
        return
      } else if (++drops > mostDrops || end === undefined) {
        const cause = dropped ?? new Failed(`the body ended after ${position - from} of ${ContentLength} bytes`)
        await told(() => Promise.reject(cause))
      } else {
        body = bodyOf(await again())
      }
    }
  } finally {
    await body.return?.()
  }
}

function bodyOf({ Body }: GetObjectCommandOutput): AsyncIterator<Uint8Array> {
  if (!(Body instanceof Readable)) throw new Failed('the server answered without a body')
  return Body[Symbol.asyncIterator]()
}

async function next(body: AsyncIterator<Uint8Array>): Promise<{ chunk?: Uint8Array; dropped?: unknown }> {
  try {
    const { done, value } = await body.next()
    return done ? {} : { chunk: value }
  } catch (dropped) {
    return { dropped }
  }
}
