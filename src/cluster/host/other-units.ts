// Reads what `sayOtherUnits` (scripts/journal.sh) has printed about the units that have no port to ask.

import type { Problem } from '../../base/findings.ts'
import type { KeyValues } from '../dcos/key-values.ts'
import { type ProcessExit, parseUnitJournal } from './unit-journal.ts'

export interface FailingUnit {
  readonly unit: string
  readonly isStopped: boolean
  readonly exit: ProcessExit | undefined
}

/** At a boot, units are inactive until those before them have started. */
const bootSeconds = 240

/** Returns the units that are not known to run steadily. */
const listSuspectUnits = ({ getValues }: KeyValues) =>
  getValues('other')
    .slice(0, 20)
    .flatMap(unitStateLine => {
      const [, unit, activeState] = /^([\w.@-]{1,200}) (\w{1,20})$/.exec(unitStateLine) ?? []
      return unit === undefined ? [] : [{ unit, activeState, journalLines: getValues(`journal ${unit}`) }]
    })

/** Returns the units that are stopped, or whose process has ended repeatedly. */
export function parseFailingUnits(report: KeyValues, redact: (logText: string) => string): readonly FailingUnit[] {
  const uptimeSeconds = Number(report.getValue('uptime')) || 0
  return listSuspectUnits(report).flatMap(({ unit, activeState, journalLines }) => {
    const { exit } = parseUnitJournal(journalLines, uptimeSeconds, redact)
    const isStopped = activeState === 'failed' || (activeState === 'inactive' && uptimeSeconds > bootSeconds)
    return isStopped || (exit && exit.exitCount > 1 && !exit.mayBeWaiting) ? [{ unit, isStopped, exit }] : []
  })
}

export const isUnitWanted = ({ getValue }: KeyValues, unit: string): boolean => getValue(`wanted ${unit}`) !== undefined

/** Says of each unit how it fails, or why that can't be told. Quotes nothing: the diagnosis does that, without secrets. */
export function findUnitProblems(report: KeyValues): ReadonlyMap<string, Problem> {
  const problems = new Map<string, Problem>()
  for (const { unit, activeState, journalLines } of listSuspectUnits(report))
    if (activeState !== 'inactive' && journalLines.length === 0) {
      const silentProgram = activeState === 'unknown' ? 'systemctl' : 'journalctl'
      problems.set(unit, { message: `can't be checked (no answer from ${silentProgram})`, isUnknown: true })
    }
  for (const { unit, isStopped, exit } of parseFailingUnits(report, () => ''))
    problems.set(unit, { message: isStopped ? 'is stopped' : `keeps ending (${exit?.exitText})` })
  return problems
}
