// Formats the `--accept` flags that repeat a plan's accepted risks in a suggested command.
import { type ShellCommand, shell } from '../base/text/suggestion.ts'
import type { AcceptedRisk } from './types.ts'

export const formatAcceptFlags = (acceptedRisks: readonly AcceptedRisk[]): ShellCommand[] =>
  acceptedRisks.length === 0 ? [] : [...acceptedRisks.map(({ what }) => shell`--accept ${what}`), shell`--reason '…'`]
