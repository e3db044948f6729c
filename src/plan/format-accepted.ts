// Formats the `--accept` flags that repeat a plan's accepted risks in a suggested command.
import { type ShellCommand, shell } from '../base/text/suggestion.ts'
import type { AcceptedRisk } from './types.ts'

export const formatAcceptFlags = (accepted: readonly AcceptedRisk[]): ShellCommand[] =>
  accepted.length === 0 ? [] : [...accepted.map(({ what }) => shell`--accept ${what}`), shell`--reason '…'`]
