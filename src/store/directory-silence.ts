// Gives up on a directory whose mount hangs, for all calls of this process at once.
import { trackCall } from '../base/pending-calls.ts'
import { StoreError } from './store.ts'

/** As long as for S3. Counted in ticks, so that a process that was suspended gives up nothing. */
const maxSilentTicks = 140
const tickMs = 1000

/**
 * A call that hangs keeps one of Node's threads (4, or 8 through bin/dcosctl) for good.
 * The journal, compression and the other stores need the rest.
 */
const maxCallsAtOnce = 3

/** They may hold open files. The garbage collector would close those on the main thread, and hang or throw. */
const abandoned: unknown[] = []

export type Guard = <T>(call: () => Promise<T>) => Promise<T>

const guards = new Map<string, Guard>()

/** By path: a backup opens its store several times. */
export function guardFor(where: string): Guard {
  const guard = guards.get(where) ?? createGuard(where)
  guards.set(where, guard)
  return guard
}

/** All calls fail once none has returned for too long, and until one does. Calls must not be nested. */
export function createGuard(where: string, everyMs = tickMs): Guard {
  const waiting: (() => void)[] = []
  const unanswered = new Set<() => void>()
  let running = 0
  let silentTicks = 0
  let timer: NodeJS.Timeout | undefined

  const silent = () =>
    new StoreError('unreachable', where, `the file system has not answered for ${maxSilentTicks} s`, {
      remedy: 'see what is mounted there, and repair its server or disk:  findmnt',
    })
  const tick = () => {
    if (running === 0) {
      clearInterval(timer)
      timer = undefined
    } else if (++silentTicks === maxSilentTicks) {
      waiting.length = 0
      for (const giveUp of unanswered) giveUp()
      unanswered.clear()
    }
  }

  return <T>(call: () => Promise<T>) =>
    new Promise<T>((resolve, reject) => {
      const giveUp = () => {
        abandoned.push(call)
        reject(silent())
      }
      if (silentTicks >= maxSilentTicks) return giveUp()
      const start = async () => {
        running += 1
        timer ??= setInterval(tick, everyMs).unref()
        try {
          const result = await trackCall('file', call)
          if (!unanswered.has(giveUp)) abandoned.push(result)
          resolve(result)
        } catch (error) {
          reject(error)
        }
        unanswered.delete(giveUp)
        running -= 1
        silentTicks = 0
        waiting.shift()?.()
      }
      unanswered.add(giveUp)
      if (running < maxCallsAtOnce) void start()
      else waiting.push(start)
    })
}
