// The flags that accept a plan's risks again, for a command in advice.
import type { Acceptance } from './types.ts'

/** With a leading space; empty if there is no risk. */
export const formatAccepted = (accepted: readonly Acceptance[]): string =>
  accepted.length === 0 ? '' : `${accepted.map(({ what }) => ` --accept ${what}`).join('')} --reason '…'`
