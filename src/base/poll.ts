// Polls until a cluster gives the expected answer.
import { setTimeout as pause } from 'node:timers/promises'

/**
 * Calls `query` once a second until `isDone` accepts the answer or time runs out, then returns the last answer. `onRetry`
 * gets each earlier answer.
 */
export async function pollUntil<T>(
  timeoutSeconds: number,
  query: () => Promise<T>,
  isDone: (result: T) => boolean,
  onRetry: (result: T, secondsLeft: number) => void = () => {},
): Promise<T> {
  const deadline = performance.now() + timeoutSeconds * 1000
  for (;;) {
    const result = await query()
    const remainingMs = deadline - performance.now()
    if (isDone(result) || remainingMs < 0) return result
    onRetry(result, Math.ceil(remainingMs / 1000))
    await pause(1000)
  }
}
