// Polls until a cluster gives the expected answer.
import { setTimeout as pause } from 'node:timers/promises'

interface PollOptions<T> {
  /** Default: a second. A function gets the number of the attempt, from 0. */
  readonly intervalMs?: number | ((attempt: number) => number)
  /** Gets each answer but the last. */
  readonly onRetry?: (result: T, secondsLeft: number) => void
  /** Ends the wait with its error. */
  readonly signal?: AbortSignal
}

/** Calls `pollOnce` until `isDone` accepts the answer or time runs out, then returns the last answer. */
export async function pollUntil<T>(
  timeoutSeconds: number,
  pollOnce: () => Promise<T>,
  isDone: (result: T) => boolean,
  { intervalMs = 1000, onRetry, signal }: PollOptions<T> = {},
): Promise<T> {
  const deadlineMs = performance.now() + timeoutSeconds * 1000
  for (let attempt = 0; ; attempt++) {
    const result = await pollOnce()
    const remainingMs = deadlineMs - performance.now()
    if (isDone(result) || remainingMs < 0) return result
    onRetry?.(result, Math.ceil(remainingMs / 1000))
    await pause(typeof intervalMs === 'number' ? intervalMs : intervalMs(attempt), undefined, { signal })
  }
}
