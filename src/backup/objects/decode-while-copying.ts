// Decodes a stream while it is copied to the store.
import { PassThrough } from 'node:stream'
import { writeAndWait } from '../../formats/write-to-stream.ts'

export interface PassThroughWithDecodedResult<T> {
  /** The source's bytes, unchanged. Ends after `decode` has read everything, and fails as soon as `decode` does. */
  readonly plain: AsyncIterable<Uint8Array>
  /** Returns the result of `decode`. @throws Error if called before `plain` has ended */
  result(): T
}

export function decodeWhileCopying<T>(
  source: AsyncIterable<Uint8Array>,
  decode: (copy: AsyncIterable<Uint8Array>) => Promise<T>,
): PassThroughWithDecodedResult<T> {
  const copy = new PassThrough()
  const decoding = decode(copy)
  decoding.catch(() => copy.destroy()) // Avoids an unhandled rejection: the promise is awaited below.
  let decoded: { readonly as: T } | undefined
  async function* plain() {
    try {
      for await (const chunk of source) {
        if (!(await writeAndWait(copy, chunk))) await decoding
        yield chunk
      }
      copy.end()
      decoded = { as: await decoding }
    } catch (error) {
      copy.destroy()
      throw error
    }
  }
  return {
    plain: plain(),
    result() {
      if (!decoded) throw new Error('what is in it is known once the stream has ended')
      return decoded.as
    },
  }
}
