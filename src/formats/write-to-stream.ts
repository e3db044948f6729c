// Writes to a stream and waits until the write is done.
import type { Writable } from 'node:stream'

/** Resolves with true once the chunk's memory may be reused, or with false if the stream was closed instead. */
export const writeAndWait = (into: Writable, piece: Uint8Array): Promise<boolean> =>
  new Promise(resolve => {
    const closed = () => resolve(false)
    into.once('close', closed)
    if (into.destroyed) return closed()
    into.write(piece, error => {
      into.off('close', closed)
      resolve(!error)
    })
  })
