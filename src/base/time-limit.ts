// Adds a time limit to a promise.

/** Rejects with `createTimeoutError()` after `timeoutMs`. A result that arrives later goes to `onLateResult`. */
export function withTimeLimit<T>(
  timeoutMs: number,
  promise: Promise<T>,
  createTimeoutError: () => Error,
  onLateResult: (lateResult: T) => void = () => {},
): Promise<T> {
  const { promise: limitedPromise, resolve, reject } = Promise.withResolvers<T>()
  let hasTimedOut = false
  const timeoutTimer = setTimeout(
    () => {
      hasTimedOut = true
      reject(createTimeoutError())
    },
    Math.max(0, timeoutMs),
  )
  promise.then(
    resolvedValue => {
      clearTimeout(timeoutTimer)
      if (hasTimedOut) onLateResult(resolvedValue)
      else resolve(resolvedValue)
    },
    (error: unknown) => {
      clearTimeout(timeoutTimer)
      reject(error)
    },
  )
  return limitedPromise
}
