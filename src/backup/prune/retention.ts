// Decides which backups to keep, by the retention rules and by built-in protections. Used by `prune` and `copy`. Pure.

import { parsePeriod, spellOutPeriod } from '../../cluster/config/retention-period.ts'
import type { RetentionRules } from '../../plan/actions/backup.ts'
import { isSuspect } from '../../store/assessment.ts'
import type { AssessedBackup, BackupListing } from '../../store/catalog.ts'
import { isBackupBeforeRestore } from '../../store/manifest.ts'
import { compareBackupsOldestFirst, type DatedBackup, maxClockSkewMs } from '../../store/order.ts'
import { lacksZookeeperMajority } from '../../store/restorable.ts'
import { daysKeptAfterRestore } from '../../store/restored.ts'
import {
  findDoubtRestorePoints,
  findProtectedRestorePoints,
  findUpgradeRestorePoints,
  type ProtectedRestorePoint,
} from './restore-points.ts'

export interface PruneRules extends RetentionRules {
  readonly shrinkLimit?: number | undefined
  /** This host's time. A backup that is dated later is kept. */
  readonly today?: Date
}

export const followsRules = ({ problem }: AssessedBackup): boolean => !problem || isSuspect(problem)

/** Returns why a backup is kept although nothing is wrong with it. Such a backup does not count for the rules. */
export function findDoubt(
  { hasArchivedObjects, takenAt }: AssessedBackup,
  today: Date | undefined,
): string | undefined {
  if (hasArchivedObjects) return 'archived'
  return today && takenAt.getTime() > today.getTime() + maxClockSkewMs ? 'dated in the future' : undefined
}

const isIncomplete = ({ gaps, problem, manifest }: AssessedBackup): boolean =>
  gaps.length > 0 || problem !== undefined || lacksZookeeperMajority(manifest)

interface RetentionResult {
  /**
   * A decision for each good backup, oldest first. The rules ignore the other backups, and only the operator can remove
   * them.
   */
  readonly decisions: readonly RetentionDecision[]
  /** Kept backups that must be read back successfully before any other backup is deleted. */
  readonly reliedOn: readonly AssessedBackup[]
}

/** Decides for each good backup whether it is kept. `unreadableBackups` names those that could not be read back. */
export function decideRetention(
  backups: readonly AssessedBackup[],
  rules: PruneRules,
  now: Date,
  unreadableBackups: ReadonlySet<string> = new Set(),
): RetentionResult {
  const oldestFirst = backups.filter(one => !isBackupBeforeRestore(one)).toSorted(compareBackupsOldestFirst)
  const ruledBackups = oldestFirst.filter(followsRules)
  const goodBackups = ruledBackups.filter(backup => findDoubt(backup, rules.today) === undefined)
  const decisionByBackup = new Map<string, RetentionDecision>(
    ruledBackups.map(one => [
      one.backup,
      { backup: one.backup, isKept: true, reason: `${findDoubt(one, rules.today)}` },
    ]),
  )
  // Suspect backups expire too, but must not push out the others. So those are judged again, by themselves.
  for (const judged of [goodBackups, goodBackups.filter(({ problem }) => !problem)])
    for (const decision of applyRetention(judged, rules, isIncomplete)) decisionByBackup.set(decision.backup, decision)
  const reliedOn = new Set<AssessedBackup>()

  /** Marks a backup as kept. Returns true if it was not kept before. */
  const keep = (backupName: string, keepReason: string): boolean => {
    const isNewlyKept = decisionByBackup.get(backupName)?.isKept === false
    if (isNewlyKept) decisionByBackup.set(backupName, { backup: backupName, isKept: true, reason: keepReason })
    return isNewlyKept
  }
  const keepRestorePoint = ({ reason, candidates }: ProtectedRestorePoint): boolean => {
    // An archived one stays anyway, but can't be read back.
    const readable = candidates.findIndex(one => !one.hasArchivedObjects && !unreadableBackups.has(one.backup))
    const toKeep = readable === -1 ? candidates : candidates.slice(0, readable + 1)
    if (candidates[readable]) reliedOn.add(candidates[readable])
    const getKeepReason = (index: number) => (index === 0 ? reason : `${toKeep[index - 1]?.backup} can't be read back`)
    return toKeep.map(({ backup }, candidateIndex) => keep(backup, getKeepReason(candidateIndex))).includes(true)
  }

  for (const { postUpgradeBackup, ...restorePoint } of findUpgradeRestorePoints(oldestFirst, now))
    if (keepRestorePoint(restorePoint) && postUpgradeBackup !== undefined)
      keep(postUpgradeBackup, `the first after an upgrade: kept as long as ${restorePoint.candidates[0]?.backup}`)
  for (const { doubtfulBackup, ...restorePoint } of findDoubtRestorePoints(goodBackups, now)) {
    keepRestorePoint(restorePoint)
    keep(doubtfulBackup, 'doubtful: kept as long as the backup from before')
  }
  for (const { backup, restoredAt } of goodBackups) {
    const expiry = restoredAt && new Date(restoredAt.getTime() + daysKeptAfterRestore * 86_400_000)
    if (expiry && expiry > now) keep(backup, `a restore has read it: kept until ${expiry.toISOString().slice(0, 10)}`)
  }
  for (const restorePoint of findProtectedRestorePoints(goodBackups, rules.shrinkLimit)) keepRestorePoint(restorePoint)
  const ofRestores = backups
    .filter(one => isBackupBeforeRestore(one) && followsRules(one))
    .map(one => {
      const expiry = getExpiryOfBackupBeforeRestore(one)
      const doubt = findDoubt(one, rules.today)
      const because = `taken before a restore: kept until ${expiry.toISOString().slice(0, 10)}`
      return { backup: one.backup, isKept: doubt !== undefined || expiry > now, reason: doubt ?? because }
    })
  return { decisions: [...decisionByBackup.values(), ...ofRestores], reliedOn: [...reliedOn] }
}

const getExpiryOfBackupBeforeRestore = ({ takenAt, written, restoredAt = written }: AssessedBackup): Date =>
  new Date(Math.max(...[takenAt, written, restoredAt].map(Number)) + daysKeptAfterRestore * 86_400_000)

/** Returns all backups that prune decides about. */
export const listPrunable = ({ assessed, beforeRestores = [] }: BackupListing): readonly AssessedBackup[] => [
  ...assessed,
  ...beforeRestores,
]

export interface RetentionDecision {
  readonly backup: string
  readonly isKept: boolean
  /** The rules that keep the backup or, if none does, the reason why not. */
  readonly reason: string
}

/**
 * Returns a decision for each backup, oldest first. Removing a backup that isn't kept doesn't change the other
 * decisions, so prunes can be interrupted, repeated and run concurrently.
 * @param backups backups that are known to be good
 */
export function applyRetention<B extends DatedBackup>(
  backups: readonly B[],
  { keep: countByRule, zone }: RetentionRules,
  lacksPart: (backup: B) => boolean = () => false,
): readonly RetentionDecision[] {
  const backupsNewestFirst = backups.toSorted(compareBackupsOldestFirst).toReversed()
  const ruleEvaluators = [
    keepLastRule(countByRule.last),
    keepWithinRule(countByRule.within),
    ...periods(zone).map(({ ruleName, getPeriod }) =>
      keepPerPeriodRule(ruleName, countByRule[ruleName] ?? 0, getPeriod),
    ),
  ]
  return backupsNewestFirst
    .map((backup, index) => {
      const ruleVerdicts = ruleEvaluators.map(applyRule => applyRule(backup.takenAt, !lacksPart(backup)))
      const keepReasons = [
        ...ruleVerdicts.flatMap(({ keepReason: ruleKeepReason }) => ruleKeepReason ?? []),
        ...(index === 0 ? ['newest that is signed and verified'] : []),
      ]
      const reasons = keepReasons.length > 0 ? keepReasons : ruleVerdicts.flatMap(({ not }) => not ?? [])
      return { backup: backup.backup, isKept: keepReasons.length > 0, reason: reasons.join('; ') }
    })
    .toReversed()
}

/** A rule is called once for each backup, newest first. It returns an empty object if it is not configured. */
type RetentionRule = (takenAt: Date, isComplete: boolean) => { readonly keepReason?: string; readonly not?: string }

function keepLastRule(backupsToKeepCount: number): RetentionRule {
  let seenBackupCount = 0
  return () => {
    seenBackupCount++
    if (seenBackupCount <= backupsToKeepCount) return { keepReason: `last ${backupsToKeepCount}` }
    return backupsToKeepCount > 0 ? { not: `not among the last ${backupsToKeepCount}` } : {}
  }
}

/** It counts from the newest backup, and for a complete one from the newest complete one: none expires while backups fail. */
function keepWithinRule(duration: string | undefined): RetentionRule {
  if (duration === undefined) return () => ({})
  // A duration that can't be read must not delete anything.
  const maxAgeMs = (parsePeriod(duration) ?? Number.POSITIVE_INFINITY) * 1000
  let newestMs: number | undefined
  let newestCompleteMs: number | undefined
  const period = spellOutPeriod(duration)
  return (takenAt, isComplete) => {
    newestMs ??= takenAt.getTime()
    if (isComplete) newestCompleteMs ??= takenAt.getTime()
    const fromMs = (isComplete ? newestCompleteMs : undefined) ?? newestMs
    const words = `within ${period} of the newest${fromMs === newestMs ? '' : ' complete one'}`
    return fromMs - takenAt.getTime() <= maxAgeMs ? { keepReason: words } : { not: `not ${words}` }
  }
}

function keepPerPeriodRule(name: string, wanted: number, getPeriod: (takenAt: Date) => string): RetentionRule {
  if (wanted === 0) return () => ({})
  const visited = new Set<string>()
  return takenAt => {
    const period = getPeriod(takenAt)
    const isNewestInPeriod = !visited.has(period)
    visited.add(period)
    if (isNewestInPeriod && visited.size <= wanted) return { keepReason: `${name} ${period}` }
    return { not: visited.size > wanted ? `${name}: beyond the last ${wanted}` : `${name}: a newer one of ${period}` }
  }
}

function periods(timeZone: string) {
  const formatHour = hourIn(timeZone)
  const formatDay = (takenAt: Date) => formatHour(takenAt).slice(0, 10)
  return [
    { ruleName: 'hourly', getPeriod: formatHour },
    { ruleName: 'daily', getPeriod: formatDay },
    { ruleName: 'weekly', getPeriod: (takenAt: Date) => weekOf(formatDay(takenAt)) },
    { ruleName: 'monthly', getPeriod: (takenAt: Date) => formatDay(takenAt).slice(0, 7) },
    { ruleName: 'yearly', getPeriod: (takenAt: Date) => formatDay(takenAt).slice(0, 4) },
  ] as const
}

/** Returns a function that formats a time in the given zone, such as `2026-11-20 14:00`. Several rules ask for each. */
function hourIn(timeZone: string): (takenAt: Date) => string {
  const digits = { year: 'numeric', month: '2-digit', day: '2-digit', hour: '2-digit', hourCycle: 'h23' } as const
  const format = new Intl.DateTimeFormat('en-US', { timeZone, ...digits })
  let last: { readonly takenAt: Date; readonly text: string } | undefined
  return takenAt => {
    if (last?.takenAt === takenAt) return last.text
    const {
      year = '',
      month,
      day,
      hour,
    } = Object.fromEntries(format.formatToParts(takenAt).map(({ type, value }) => [type, value]))
    last = { takenAt, text: `${year.padStart(4, '0')}-${month}-${day} ${hour}:00` }
    return last.text
  }
}

/** Returns the ISO 8601 week of a day. Weeks begin on Monday, and belong to the year that has their Thursday. */
function weekOf(isoDate: string): string {
  const { yearOfWeek, weekOfYear } = Temporal.PlainDate.from(isoDate)
  return `${yearOfWeek}-W${String(weekOfYear).padStart(2, '0')}`
}
