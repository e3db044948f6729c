// Finds out whether the units run that are not asked at a port, such as DNS, Admin Router and Docker.
import type { KeyValues } from '../dcos/key-values.ts'
import { type ProcessExit, parseUnitJournal } from './unit-journal.ts'

export interface FailingUnit {
  readonly unit: string
  readonly isStopped: boolean
  readonly exit: ProcessExit | undefined
}

/** At a boot, units are inactive until those before them have started. */
const bootSeconds = 240

/** Returns the units that are stopped, or whose process has ended repeatedly. */
export function parseFailingUnits(
  { values }: KeyValues,
  uptimeSeconds: number,
  redact: (text: string) => string,
): readonly FailingUnit[] {
  return values('other')
    .slice(0, 20)
    .flatMap(text => {
      const [, unit, state] = /^([\w.@-]{1,200}) (\w{1,20})$/.exec(text) ?? []
      if (unit === undefined) return []
      const { exit } = parseUnitJournal(values(`journal ${unit}`), uptimeSeconds, redact)
      const isStopped = state === 'failed' || (state === 'inactive' && uptimeSeconds > bootSeconds)
      return isStopped || (exit && exit.count > 1 && !exit.mayBeWaiting) ? [{ unit, isStopped, exit }] : []
    })
}
