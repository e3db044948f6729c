// Times out all of this process's calls to a directory whose mount hangs.

import { trackPendingStoreCall } from '../base/pending-calls.ts'
import { suggest } from '../base/text/suggestion.ts'
import { StoreError } from './store.ts'

/**
 * How many one-second ticks the directory may stay silent, the same limit as for S3. Counting ticks leaves out time in
 * which the process was suspended.
 */
const maxSilentTicks = 140
const tickMs = 1000

/**
 * The most file system calls at a time. A hung call occupies one of Node's threads (4, or 8 through bin/dcosctl)
 * forever, and the journal, compression and the other stores need the rest.
 */
const maxConcurrentCalls = 3

/**
 * Keeps abandoned calls and their results alive, because they may hold open files. The garbage collector would close
 * those on the main thread, and hang or throw.
 */
const abandoned: unknown[] = []

export type HungMountGuard = <T>(fileSystemCall: () => Promise<T>) => Promise<T>

const guards = new Map<string, HungMountGuard>()

/** Returns the guard for a path. Guards are shared, because a backup opens its store several times. */
export function getHungMountGuard(storePath: string): HungMountGuard {
  const hungMountGuard = guards.get(storePath) ?? createHungMountGuard(storePath)
  guards.set(storePath, hungMountGuard)
  return hungMountGuard
}

/**
 * Creates a guard that fails all calls once none has returned for too long, until one does return. Calls must not be
 * nested.
 */
export function createHungMountGuard(storePath: string, tickIntervalMs = tickMs): HungMountGuard {
  const queuedCallStarters: (() => void)[] = []
  const timeoutCallbacks = new Set<() => void>()
  let runningCallCount = 0
  let ticksWithoutAnswer = 0
  let tickTimer: NodeJS.Timeout | undefined

  const createTimeoutError = () =>
    new StoreError('unreachable', storePath, `the file system has not answered for ${maxSilentTicks} s`, {
      suggestion: suggest`see what is mounted there, and repair its server or disk:  findmnt`,
    })
  const onTick = () => {
    if (runningCallCount === 0) {
      clearInterval(tickTimer)
      tickTimer = undefined
    } else if (++ticksWithoutAnswer === maxSilentTicks) {
      queuedCallStarters.length = 0
      for (const failWithTimeout of timeoutCallbacks) failWithTimeout()
      timeoutCallbacks.clear()
    }
  }

  return <T>(fileSystemCall: () => Promise<T>) =>
    new Promise<T>((resolve, reject) => {
      const failWithTimeout = () => {
        abandoned.push(fileSystemCall)
        reject(createTimeoutError())
      }
      if (ticksWithoutAnswer >= maxSilentTicks) return failWithTimeout()
      const startCall = async () => {
        runningCallCount += 1
        tickTimer ??= setInterval(onTick, tickIntervalMs).unref()
        try {
          const returnedValue = await trackPendingStoreCall('file', fileSystemCall)
          if (!timeoutCallbacks.has(failWithTimeout)) abandoned.push(returnedValue)
          resolve(returnedValue)
        } catch (error) {
          reject(error)
        }
        timeoutCallbacks.delete(failWithTimeout)
        runningCallCount -= 1
        ticksWithoutAnswer = 0
        queuedCallStarters.shift()?.()
      }
      timeoutCallbacks.add(failWithTimeout)
      if (runningCallCount < maxConcurrentCalls) void startCall()
      else queuedCallStarters.push(startCall)
    })
}
