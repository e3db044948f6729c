// Writes to a stream until its reader is gone.
import type { Write } from './renderer.ts'

/**
 * An unhandled `error` of a closed terminal or pipe would end the process in the middle of a run.
 */
export function writeTo(stream: NodeJS.WritableStream): Write {
  let isGone = false
  stream.on('error', () => {
    isGone = true
  })
  return text => {
    if (!isGone) stream.write(text)
  }
}

/** Aborted when a write to the stream has failed. A command without an end of its own ends then. */
export function watchForWriteFailure(stream: NodeJS.WritableStream): AbortSignal {
  const failed = new AbortController()
  stream.on('error', () => failed.abort())
  return failed.signal
}
