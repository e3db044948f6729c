// The clock of ZooKeeper sessions, which also runs while a laptop sleeps.
import { uptime } from 'node:os'

export interface SessionClock {
  /** In ms. Must continue while the machine is suspended: servers don't wait. */
  monotonic(): number
}

/** /proc/uptime has CLOCK_BOOTTIME. `performance.now()` would stand still during sleep. */
export const bootClock: SessionClock = { monotonic: () => uptime() * 1000 }
