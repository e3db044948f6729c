// Polls until a cluster gives the expected answer.
import { setTimeout as pause } from 'node:timers/promises'

/**
 * Calls `query` once a second until `isDone` accepts the answer or time runs out, then returns the last answer. `onRetry`
 * gets each earlier answer.
 */
export async function pollUntil<T>(
  timeoutSeconds: number,
  query: () => Promise<T>,
  isDone: (answer: T) => boolean,
  onRetry: (answer: T, secondsLeft: number) => void = () => {},
): Promise<T> {
  const until = performance.now() + timeoutSeconds * 1000
  for (;;) {
    const answer = await query()
    const left = until - performance.now()
    if (isDone(answer) || left < 0) return answer
    onRetry(answer, Math.ceil(left / 1000))
    await pause(1000)
  }
}
