// The time limit for everything that a test expects to happen.
import { runInNewContext } from 'node:vm'

/** It only ends a test that hangs. No working machine, however slow or busy, comes near it. */
export const hangLimitMs = 120_000

/**
 * Also interrupts a regular expression, which vitest's time-out can't. Choose an input that takes
 * milliseconds if the work is linear, and hours if it is not.
 */
export const runWithinHangLimit = <T>(work: () => T): T => runInNewContext('work()', { work }, { timeout: hangLimitMs })
