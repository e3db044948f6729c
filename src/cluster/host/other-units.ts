// Reads what `sayOtherUnits` (scripts/journal.sh) has printed about the units that have no port to ask.

import type { Problem } from '../../base/findings.ts'
import type { KeyValues } from '../dcos/key-values.ts'
import { type ProcessExit, parseUnitJournal } from './unit-journal.ts'

interface FailingUnit {
  readonly unit: string
  readonly isStopped: boolean
  readonly exit: ProcessExit | undefined
}

export interface UncheckedUnit {
  readonly unit: string
  readonly silentProgram: 'systemctl' | 'journalctl'
}

export interface OtherUnits {
  /** Those that are stopped, or whose process has ended repeatedly. */
  readonly failingUnits: readonly FailingUnit[]
  /** Those that may run or not. */
  readonly uncheckedUnits: readonly UncheckedUnit[]
}

/** At a boot, units are inactive until those before them have started. */
const bootSeconds = 240

export function parseOtherUnits({ getValue, getValues }: KeyValues, redact: (logText: string) => string): OtherUnits {
  const uptimeSeconds = Number(getValue('uptime')) || 0
  const failingUnits: FailingUnit[] = []
  const uncheckedUnits: UncheckedUnit[] = []
  for (const unitStateLine of getValues('other').slice(0, 20)) {
    const [, unit, activeState] = /^([\w.@-]{1,200}) (\w{1,20})$/.exec(unitStateLine) ?? []
    if (unit === undefined) continue
    const journalLines = getValues(`journal ${unit}`)
    const { exit } = parseUnitJournal(journalLines, uptimeSeconds, redact)
    const isStopped = activeState === 'failed' || (activeState === 'inactive' && uptimeSeconds > bootSeconds)
    if (isStopped || (exit && exit.exitCount > 1 && !exit.mayBeWaiting)) failingUnits.push({ unit, isStopped, exit })
    else if (activeState !== 'inactive' && journalLines.length === 0)
      uncheckedUnits.push({ unit, silentProgram: activeState === 'unknown' ? 'systemctl' : 'journalctl' })
  }
  return { failingUnits, uncheckedUnits }
}

export const isUnitWanted = ({ getValue }: KeyValues, unit: string): boolean => getValue(`wanted ${unit}`) !== undefined

export const describeUncheckedUnit = ({ silentProgram }: UncheckedUnit): string =>
  `can't be checked (${silentProgram} shows nothing)`

/** Says of each unit how it fails, or why that can't be told. Quotes nothing: the diagnosis does that, without secrets. */
export function findUnitProblems(report: KeyValues): ReadonlyMap<string, Problem> {
  const { failingUnits, uncheckedUnits } = parseOtherUnits(report, () => '')
  const problems = new Map<string, Problem>()
  for (const { unit, isStopped, exit } of failingUnits)
    problems.set(unit, { message: isStopped ? 'is stopped' : `keeps ending (${exit?.exitText})` })
  for (const unchecked of uncheckedUnits)
    problems.set(unchecked.unit, { message: describeUncheckedUnit(unchecked), isUnknown: true })
  return problems
}
