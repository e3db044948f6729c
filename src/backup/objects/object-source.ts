// What the sources of backup objects share: their interface, time limits, and decoding a stream while it is copied.

import { PassThrough } from 'node:stream'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { writeAndWait } from '../../formats/write-to-stream.ts'
import type { LastingZnodeTracker } from '../../formats/zookeeper/lasting-znodes.ts'
import type { PlannedBackupObject } from '../../plan/actions/backup.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ObjectContent } from '../../store/content.ts'

export interface ObjectSource {
  /** The node that was actually used, if the source chooses between several. */
  readonly sourceNode?: NodeName
  /** The unencrypted bytes. Reading them fails if the content can't be decoded. */
  readonly plain: AsyncIterable<Uint8Array>
  /** Returns the object's description for the manifest, with any `warnings`. Call this after `plain` has ended. */
  content(): ObjectContent
  /** Set for ZooKeeper's tree. Call this after `plain` has ended. */
  lastingZnodes?(): LastingZnodeTracker
}

/** Opens the source of a backup object. `runId` identifies the copies that this run made on nodes. */
export type ObjectSourceOpener = (
  ctx: ClusterContext,
  plannedObject: PlannedBackupObject,
  signal: AbortSignal,
  runId: string,
) => Promise<ObjectSource>

/** A stream from a node is abandoned after this long without data. */
export const streamIdleTimeoutMs = 60_000

/** The time limit, enforced on the node, for a DC/OS program that exports a database. */
export const exportTimeoutSeconds = 60

/**
 * How long to wait for data from a database export. It sends nothing until it is complete, and the node's time limit
 * must expire before this one.
 */
export const exportIdleTimeoutMs = (exportTimeoutSeconds + 40) * 1000

interface PassThroughWithDecodedResult<T> {
  /** The source's bytes, unchanged. Ends after `decode` has read everything, and fails as soon as `decode` does. */
  readonly stream: AsyncIterable<Uint8Array>
  /** Returns the result of `decode`. @throws Error if called before `stream` has ended */
  result(): T
}

export function decodeWhileCopying<T>(
  sourceStream: AsyncIterable<Uint8Array>,
  decode: (streamCopy: AsyncIterable<Uint8Array>) => Promise<T>,
): PassThroughWithDecodedResult<T> {
  const decoderInput = new PassThrough()
  const decodePromise = decode(decoderInput)
  decodePromise.catch(() => decoderInput.destroy()) // Avoids an unhandled rejection: the promise is awaited below.
  let decodeResult: { readonly value: T } | undefined
  async function* plain() {
    try {
      for await (const chunk of sourceStream) {
        if (!(await writeAndWait(decoderInput, chunk))) await decodePromise
        yield chunk
      }
      decoderInput.end()
      decodeResult = { value: await decodePromise }
    } catch (error) {
      decoderInput.destroy()
      throw error
    }
  }
  return {
    stream: plain(),
    result() {
      if (!decodeResult) throw new Error('what is in it is known once the stream has ended')
      return decodeResult.value
    },
  }
}
