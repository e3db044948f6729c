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

export type HungMountGuard = <T>(call: () => Promise<T>) => Promise<T>

const guards = new Map<string, HungMountGuard>()

/** Returns the guard for a path. Guards are shared, because a backup opens its store several times. */
export function getHungMountGuard(location: string): HungMountGuard {
  const guard = guards.get(location) ?? createHungMountGuard(location)
  guards.set(location, guard)
  return guard
}

/**
 * Creates a guard that fails all calls once none has returned for too long, until one does return. Calls must not be
 * nested.
 */
export function createHungMountGuard(location: string, everyMs = tickMs): HungMountGuard {
  const queue: (() => void)[] = []
  const pendingCalls = new Set<() => void>()
  let runningCount = 0
  let silentTicks = 0
  let timer: NodeJS.Timeout | undefined

  const timeoutError = () =>
    new StoreError('unreachable', location, `the file system has not answered for ${maxSilentTicks} s`, {
      remedy: suggest`see what is mounted there, and repair its server or disk:  findmnt`,
    })
  const tick = () => {
    if (runningCount === 0) {
      clearInterval(timer)
      timer = undefined
    } else if (++silentTicks === maxSilentTicks) {
      queue.length = 0
      for (const giveUp of pendingCalls) giveUp()
      pendingCalls.clear()
    }
  }

  return <T>(call: () => Promise<T>) =>
    new Promise<T>((resolve, reject) => {
      const giveUp = () => {
        abandoned.push(call)
        reject(timeoutError())
      }
      if (silentTicks >= maxSilentTicks) return giveUp()
      const start = async () => {
        runningCount += 1
        timer ??= setInterval(tick, everyMs).unref()
        try {
          const result = await trackPendingStoreCall('file', call)
          if (!pendingCalls.has(giveUp)) abandoned.push(result)
          resolve(result)
        } catch (error) {
          reject(error)
        }
        pendingCalls.delete(giveUp)
        runningCount -= 1
        silentTicks = 0
        queue.shift()?.()
      }
      pendingCalls.add(giveUp)
      if (runningCount < maxConcurrentCalls) void start()
      else queue.push(start)
    })
}
