// Formats the `--accept` flags that repeat a plan's accepted risks in a suggested command.
import { type ShellCommand, shell } from '../base/text/suggestion.ts'
import type { Acceptance } from './types.ts'

export const formatAcceptFlags = (acceptedRisks: readonly Acceptance[]): ShellCommand[] =>
  acceptedRisks.length === 0 ? [] : [...acceptedRisks.map(({ what }) => shell`--accept ${what}`), shell`--reason '…'`]
