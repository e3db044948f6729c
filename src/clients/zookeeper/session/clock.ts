// The clock of ZooKeeper sessions, which also runs while a laptop sleeps.
import { uptime } from 'node:os'

export interface SessionClock {
  /** Returns the time in ms. It must keep running while the machine is suspended, because the servers' timeouts do. */
  monotonic(): number
}

/**
 * A clock that keeps running during sleep, when `performance.now()` would stand still. It uses /proc/uptime, which
 * follows CLOCK_BOOTTIME.
 */
export const bootTimeClock: SessionClock = { monotonic: () => uptime() * 1000 }
