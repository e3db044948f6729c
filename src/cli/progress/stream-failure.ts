// Writes to a stream until its reader is gone.
import type { WriteText } from './renderer.ts'

/**
 * Returns a write function that does nothing once the stream has failed. An unhandled `error` from a closed terminal or
 * pipe would kill the process in the middle of a run.
 */
export function createWriterIgnoringStreamErrors(stream: NodeJS.WritableStream): WriteText {
  let hasStreamFailed = false
  stream.on('error', () => {
    hasStreamFailed = true
  })
  return text => {
    if (!hasStreamFailed) stream.write(text)
  }
}

/** Returns a signal that aborts when a write to the stream fails, so that a command that runs forever can stop. */
export function watchForWriteFailure(stream: NodeJS.WritableStream): AbortSignal {
  const abortController = new AbortController()
  stream.on('error', () => abortController.abort())
  return abortController.signal
}
