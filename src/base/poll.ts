// Asks again and again until a cluster gives the wanted answer.
import { setTimeout as pause } from 'node:timers/promises'

/** Asks once a second until the answer is well, for so many seconds; then gives the last one as it is. `waiting` hears each answer that is not. */
export async function pollUntil<T>(
  timeoutSeconds: number,
  ask: () => Promise<T>,
  isWell: (answer: T) => boolean,
  waiting: (answer: T, secondsLeft: number) => void = () => {},
): Promise<T> {
  const until = performance.now() + timeoutSeconds * 1000
  for (;;) {
    const answer = await ask()
    const left = until - performance.now()
    if (isWell(answer) || left < 0) return answer
    waiting(answer, Math.ceil(left / 1000))
    await pause(1000)
  }
}
