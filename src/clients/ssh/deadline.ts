// A time limit for work on a node, which neither a slow line nor a stalled one uses up.
import type { NodeError } from './errors.ts'

export interface Deadline {
  /** Counts bytes that were sent or received. */
  moved(bytes: number): void
  clear(): void
}

interface Line {
  /** Undefined if the line has been answering promptly since then. */
  troubleSince(time: number): Promise<NodeError | undefined>
}

/** So many bytes start the time again. Fewer don't, or a peer could keep us waiting with one byte at a time. */
export const progressBytes = 32 * 1024

/** How often the time starts again because the line lagged, while nothing moves. */
const maxExtensions = 2

/** `expire` gets the line's error if that is to blame, and nothing if the node itself took too long. */
export function startDeadline(line: Line, timeoutMs: number, expire: (trouble?: NodeError) => void): Deadline {
  let startedAt = performance.now()
  let bytesMoved = 0
  let extensions = 0
  let isCleared = false
  const restart = () => {
    startedAt = performance.now()
    timer.refresh()
  }
  const timer = setTimeout(async () => {
    const since = startedAt
    const trouble = await line.troubleSince(since)
    if (isCleared || startedAt !== since) return
    if (trouble && extensions++ < maxExtensions) restart()
    else expire(trouble)
  }, timeoutMs)
  return {
    moved(bytes) {
      bytesMoved += bytes
      if (bytesMoved < progressBytes || isCleared) return
      bytesMoved = 0
      extensions = 0
      restart()
    },
    clear() {
      isCleared = true
      clearTimeout(timer)
    },
  }
}
