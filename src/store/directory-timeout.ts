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
  const guard = guards.get(storePath) ?? createHungMountGuard(storePath)
  guards.set(storePath, guard)
  return guard
}

/**
 * Creates a guard that fails all calls once none has returned for too long, until one does return. Calls must not be
 * nested.
 */
export function createHungMountGuard(storePath: string, tickIntervalMs = tickMs): HungMountGuard {
  const queuedStarts: (() => void)[] = []
  const giveUpCallbacks = new Set<() => void>()
  let runningCount = 0
  let silentTicks = 0
  let tickTimer: NodeJS.Timeout | undefined

  const createTimeoutError = () =>
    new StoreError('unreachable', storePath, `the file system has not answered for ${maxSilentTicks} s`, {
      remedy: suggest`see what is mounted there, and repair its server or disk:  findmnt`,
    })
  const onTick = () => {
    if (runningCount === 0) {
      clearInterval(tickTimer)
      tickTimer = undefined
    } else if (++silentTicks === maxSilentTicks) {
      queuedStarts.length = 0
      for (const failWithTimeout of giveUpCallbacks) failWithTimeout()
      giveUpCallbacks.clear()
    }
  }

  return <T>(fileSystemCall: () => Promise<T>) =>
    new Promise<T>((resolve, reject) => {
      const failWithTimeout = () => {
        abandoned.push(fileSystemCall)
        reject(createTimeoutError())
      }
      if (silentTicks >= maxSilentTicks) return failWithTimeout()
      const startCall = async () => {
        runningCount += 1
        tickTimer ??= setInterval(onTick, tickIntervalMs).unref()
        try {
          const callResult = await trackPendingStoreCall('file', fileSystemCall)
          if (!giveUpCallbacks.has(failWithTimeout)) abandoned.push(callResult)
          resolve(callResult)
        } catch (error) {
          reject(error)
        }
        giveUpCallbacks.delete(failWithTimeout)
        runningCount -= 1
        silentTicks = 0
        queuedStarts.shift()?.()
      }
      giveUpCallbacks.add(failWithTimeout)
      if (runningCount < maxConcurrentCalls) void startCall()
      else queuedStarts.push(startCall)
    })
}
