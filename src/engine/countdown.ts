// Abortable waits, and polling within a time limit.
import { OperationError } from '../base/errors.ts'
import type { GateTiming } from '../plan/types.ts'
import type { Clock } from './ports.ts'

/** Returns the promise's value as `value`, or undefined once the signal is aborted. A later result is ignored. */
export async function awaitUnlessAborted<T>(
  promise: Promise<T>,
  signal: AbortSignal,
): Promise<{ value: T } | undefined> {
  const abortWaiter = Promise.withResolvers<undefined>()
  const onAbort = (): void => abortWaiter.resolve(undefined)
  signal.addEventListener('abort', onAbort, { once: true })
  if (signal.aborted) onAbort()
  try {
    return await Promise.race([promise.then(value => ({ value })), abortWaiter.promise])
  } finally {
    signal.removeEventListener('abort', onAbort)
  }
}

/** Sleeps for the given time, or until the signal is aborted. */
export async function sleepUnlessAborted(clock: Clock, milliseconds: number, signal: AbortSignal): Promise<void> {
  if (signal.aborted) return
  try {
    await clock.sleep(milliseconds, signal)
  } catch (error) {
    if (!signal.aborted) throw error
  }
}

class NoAnswerError extends OperationError {
  override readonly name = 'NoAnswerError'
}

/**
 * The least time that one poll gets to answer. It is a backstop for checks that hang; they have shorter timeouts of
 * their own.
 */
const answerTimeoutSeconds = 60

const minPauseSeconds = 0.1

export interface PollCountdown {
  /** Runs one poll. Returns undefined if aborted. Throws the poll's own error, or `NoAnswerError` on a timeout. */
  ask<T>(runPoll: (signal: AbortSignal) => Promise<T>): Promise<{ value: T } | undefined>
  /** Waits until the next poll is due, or for `maxMs` milliseconds if that is sooner. */
  wait(maxMs?: number): Promise<void>
  secondsLeft(): number
  /** Returns true once the time is up and the minimum number of polls has run. */
  isOver(): boolean
}

/**
 * Starts the time limit of a polling loop. Uses monotonic time, and counts at most the planned length of each pause, so
 * that a laptop's sleep does not use up the limit. Always allows enough polls to see a steady state.
 */
export function startPollCountdown(
  { within, every, steady }: GateTiming,
  clock: Clock,
  stopSignal: AbortSignal,
): PollCountdown {
  const pauseLengthMs = Math.max(every, minPauseSeconds) * 1000
  const minPollCount = within === 0 ? 1 : Math.max(2, Math.ceil((steady * 1000) / pauseLengthMs) + 1)
  let elapsedMs = 0
  let pollCount = 0
  const getRemainingMs = (): number => Math.max(0, within * 1000 - elapsedMs)

  return {
    async ask(runPoll) {
      const pollStartMs = clock.monotonic()
      const pollController = new AbortController()
      const signal = AbortSignal.any([stopSignal, pollController.signal])
      const answerLimitMs = Math.max(getRemainingMs(), pauseLengthMs, answerTimeoutSeconds * 1000)
      const timeoutPromise = sleepUnlessAborted(clock, answerLimitMs, pollController.signal).then((): never => {
        throw new NoAnswerError(`no answer within ${answerLimitMs / 1000} s`)
      })
      try {
        return await awaitUnlessAborted(Promise.race([runPoll(signal), timeoutPromise]), stopSignal)
      } finally {
        pollCount++
        elapsedMs += clock.monotonic() - pollStartMs
        timeoutPromise.catch(() => {}) // The timeout lost the race, so ignore its rejection.
        pollController.abort()
      }
    },
    async wait(maxMs = pauseLengthMs) {
      const pauseStartMs = clock.monotonic()
      await sleepUnlessAborted(clock, Math.min(pauseLengthMs, Math.max(maxMs, minPauseSeconds * 1000)), stopSignal)
      elapsedMs += Math.min(pauseLengthMs, clock.monotonic() - pauseStartMs)
    },
    secondsLeft: () => Math.round(getRemainingMs() / 1000),
    isOver: () => getRemainingMs() === 0 && pollCount >= minPollCount,
  }
}
