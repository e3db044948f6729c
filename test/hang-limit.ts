// The time limit for everything that a test expects to happen.

/** It only ends a test that hangs. No working machine, however slow or busy, comes near it. */
export const hangLimitMs = 120_000
