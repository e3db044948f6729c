// Abortable waits, and polling within a time limit.
import { OperationError } from '../base/errors.ts'
import type { GateTiming } from '../plan/types.ts'
import type { Clock } from './ports.ts'

/** Returns the promise's value as `value`, or undefined once the signal is aborted. A later result is ignored. */
export async function awaitUnlessAborted<T>(
  promise: Promise<T>,
  abortSignal: AbortSignal,
): Promise<{ value: T } | undefined> {
  const abortDeferred = Promise.withResolvers<undefined>()
  const onAbort = (): void => abortDeferred.resolve(undefined)
  abortSignal.addEventListener('abort', onAbort, { once: true })
  if (abortSignal.aborted) onAbort()
  try {
    return await Promise.race([promise.then(resolvedValue => ({ value: resolvedValue })), abortDeferred.promise])
  } finally {
    abortSignal.removeEventListener('abort', onAbort)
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

export class NoAnswerError extends OperationError {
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
  ask<T>(runPoll: (pollAbortSignal: AbortSignal) => Promise<T>): Promise<{ value: T } | undefined>
  /** Waits until the next poll is due, or for `maxWaitMs` milliseconds if that is sooner. */
  wait(maxWaitMs?: number): Promise<void>
  /** Makes the time limit longer by this. Several extensions don't add up: the longest holds. */
  extendBy(seconds: number): void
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
  const pollIntervalMs = Math.max(every, minPauseSeconds) * 1000
  const minPollCount = within === 0 ? 1 : Math.max(2, Math.ceil((steady * 1000) / pollIntervalMs) + 1)
  let elapsedMs = 0
  let extraSeconds = 0
  let pollCount = 0
  const getRemainingMs = (): number => Math.max(0, (within + extraSeconds) * 1000 - elapsedMs)

  return {
    async ask(runPoll) {
      const pollStartMs = clock.monotonic()
      const pollController = new AbortController()
      const pollAbortSignal = AbortSignal.any([stopSignal, pollController.signal])
      const pollTimeoutMs = Math.max(getRemainingMs(), pollIntervalMs, answerTimeoutSeconds * 1000)
      const pollTimeoutRejection = sleepUnlessAborted(clock, pollTimeoutMs, pollController.signal).then((): never => {
        throw new NoAnswerError(`no answer within ${pollTimeoutMs / 1000} s`)
      })
      try {
        return await awaitUnlessAborted(Promise.race([runPoll(pollAbortSignal), pollTimeoutRejection]), stopSignal)
      } finally {
        pollCount++
        elapsedMs += clock.monotonic() - pollStartMs
        pollTimeoutRejection.catch(() => {}) // The timeout lost the race, so ignore its rejection.
        pollController.abort()
      }
    },
    async wait(maxWaitMs = pollIntervalMs) {
      const pauseStartMs = clock.monotonic()
      await sleepUnlessAborted(clock, Math.min(pollIntervalMs, Math.max(maxWaitMs, minPauseSeconds * 1000)), stopSignal)
      elapsedMs += Math.min(pollIntervalMs, clock.monotonic() - pauseStartMs)
    },
    extendBy(seconds) {
      if (within > 0) extraSeconds = Math.max(extraSeconds, seconds)
    },
    secondsLeft: () => Math.round(getRemainingMs() / 1000),
    isOver: () => getRemainingMs() === 0 && pollCount >= minPollCount,
  }
}
