// Describes what a backup can restore, as sentences and as a table cell.

import { listAll, listSome } from '../../base/text/list-some.ts'
import { capitalized, oneLine } from '../../base/text/one-line.ts'
import type { Assessment, Evidence, Restores } from '../../store/assessment.ts'
import type { Manifest } from '../../store/manifest.ts'
import {
  incompleteLogs,
  membersIn,
  objectsFor,
  type Restorable,
  repairLogs,
  restorableLogs,
  versionsIn,
  type What,
} from '../../store/restorable.ts'

export const restoreNames: { readonly [W in What]: string } = {
  zookeeper: 'ZooKeeper as a whole',
  'replicated-log': 'the replicated logs',
  path: 'parts of ZooKeeper',
  marathon: 'Marathon apps',
  metronome: 'Metronome jobs',
}

/** Returns one sentence for each reason why something can't be restored, or only under a condition. */
export function sayLimits(all: Restores): readonly string[] {
  const limits = all.flatMap(one => limitsOf(one).map(limit => ({ limit, name: restoreNames[one.what] })))
  return [...Map.groupBy(limits, ({ limit }) => limit)].map(
    ([limit, those]) => `${capitalized(listAll(those.map(({ name }) => name)))} ${oneLine(limit)}.`,
  )
}

const limitsOf = (verdict: Restorable): readonly string[] => [
  ...(limitOf(verdict) ?? []),
  ...(verdict.but === undefined ? [] : [`can be restored, but ${verdict.but}`]),
]

function limitOf(verdict: Restorable): readonly [string] | undefined {
  switch (verdict.can) {
    case 'yes':
      return undefined
    case 'absent':
      return ["can't be restored: not in the backup"]
    case 'no':
      return [`can't be restored now: the backup ${verdict.why}`]
    case 'depends':
      return [`can be restored only into ${verdict.why}`]
  }
}

export function sayRestorable({ restores, problem }: Assessment): readonly string[] {
  const limits = sayLimits(restores)
  if (problem?.kind === 'damaged' || restores.every(({ can }) => can === 'no' || can === 'absent')) return limits
  return limits.length === 0
    ? ['Everything in it can be restored now.']
    : [...limits, 'Everything else in it can be restored.']
}

/**
 * Returns `all`, `parts`, `nothing` or, if no master answers, the DC/OS version that the backup can be restored into.
 */
export function restoresCell(backup: Assessment & Evidence): string {
  const { manifest, restores, damaged, gaps } = backup
  if (restores.every(({ can }) => can === 'no' || can === 'absent')) return 'nothing'
  if (damaged.length > 0 || (gaps.length > 0 && !membersIn(manifest))) return 'parts'
  // Ignore Metronome here, because not every DC/OS has it. If it is installed but not backed up, that is already a gap.
  const needed = restores.filter(({ what }) => what !== 'metronome')
  if (needed.some(({ can, but }) => can === 'no' || can === 'absent' || but !== undefined)) return 'parts'
  return needed.every(({ can }) => can === 'yes') ? 'all' : versionsIn(manifest).join(', ') || '?'
}

/** Returns a line for each reason why the "restores" column is not `all`. Gaps are reported separately. */
export function explainRestoresCell(backup: Assessment & Evidence): readonly string[] {
  const { manifest, restores, damaged } = backup
  const cell = restoresCell(backup)
  if (cell === 'all') return []
  const needed = restores.flatMap(({ what }) => objectsFor(manifest, what).map(({ name }) => name))
  const others = damaged.filter(name => !needed.includes(name))
  const beside = `${listSome(others)} ${others.length === 1 ? 'is' : 'are'} damaged, which does not stop a restore.`
  return [...sayLimits(restores), ...(cell === 'parts' && others.length > 0 ? [beside] : [])]
}

/**
 * Describes problems with the backup's replicated logs, regardless of the version that the masters run now. Usually
 * empty.
 */
export const sayLogs = (backup: Pick<Manifest, 'objects'>): readonly string[] => [
  ...sayLimits([{ what: 'replicated-log', ...restorableLogs(backup) }]),
  ...sayIncompleteLogs(backup),
]

/** Returns the warnings that the operator should see about a new backup, even though it is complete. */
export function sayFlaws(backup: Manifest): readonly string[] {
  if (!membersIn(backup)) return sayLogs(backup)
  const isAtRest = backup.objects.some(({ content }) => content.kind === 'zookeeper-files' && content.atRest === true)
  return isAtRest
    ? [`ZooKeeper had no quorum, so ${backup.backup} was read from its disks. See why:  dcosctl check`]
    : []
}

export const sayIncompleteLogs = (backup: Pick<Manifest, 'objects'>): readonly string[] =>
  incompleteLogs(backup).map(
    ({ from, why }) => `The logs of ${from} are incomplete (${oneLine(why)}). Repair them:  ${repairLogs(from)}`,
  )
