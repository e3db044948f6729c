// Writes to a stream and waits until the write is done.
import type { Writable } from 'node:stream'

/** Resolves with true once the chunk's memory may be reused, or with false if the stream was closed instead. */
export const writeAndWait = (stream: Writable, chunk: Uint8Array): Promise<boolean> =>
  new Promise(resolve => {
    const onClose = () => resolve(false)
    stream.once('close', onClose)
    if (stream.destroyed) return onClose()
    stream.write(chunk, error => {
      stream.off('close', onClose)
      resolve(!error)
    })
  })
