// Formats the `--accept` flags that repeat a plan's accepted risks in a suggested command.
import { type ShellCommand, shell } from '../base/text/suggestion.ts'
import type { AcceptedRisk } from './types.ts'

/** Returns the flags with a leading space, or an empty string if no risk was accepted. */
export const formatAcceptFlags = (accepted: readonly AcceptedRisk[]): ShellCommand[] =>
  accepted.length === 0 ? [] : [...accepted.map(({ what }) => shell`--accept ${what}`), shell`--reason '…'`]
