// Turns off an optimization of V8 that wastes memory on large states.
import { setFlagsFromString } from 'node:v8'

/**
 * Disables pretenuring, with which V8 would put short-lived znodes into the old space: 50 MB for a million znodes. The
 * flag is set at run time, because on Node's command line it disables Node's compiled code (40 ms per start).
 */
export const disableV8Pretenuring = (): void => setFlagsFromString('--no-allocation-site-pretenuring')
