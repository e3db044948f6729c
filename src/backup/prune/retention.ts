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

/** A suspect backup is intact, but shows a cluster that has lost much. Any other problem is left to the operator. */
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

/**
 * Decides for each good backup whether it is kept. The retention rules go first, and each protection after them can only
 * keep more. `unreadableBackups` names those that could not be read back.
 */
export function decideRetention(
  backups: readonly AssessedBackup[],
  rules: PruneRules,
  now: Date,
  unreadableBackups: ReadonlySet<string> = new Set(),
): RetentionResult {
  const oldestFirst = backups.filter(one => !isBackupBeforeRestore(one)).toSorted(compareBackupsOldestFirst)
  const ruledBackups = oldestFirst.filter(followsRules)
  const goodBackups = ruledBackups.filter(backup => findDoubt(backup, rules.today) === undefined)

  const sheet = new DecisionSheet(decideByRules(ruledBackups, goodBackups, rules), unreadableBackups)
  keepWaysBackFromUpgrades(sheet, oldestFirst, now)
  keepBackupsAroundDoubts(sheet, goodBackups, now)
  keepRecentlyRestored(sheet, goodBackups, now)
  for (const restorePoint of findProtectedRestorePoints(goodBackups, rules.shrinkLimit))
    sheet.keepRestorePoint(restorePoint)

  const ofRestores = backups
    .filter(one => isBackupBeforeRestore(one) && followsRules(one))
    .map(one => decideBackupBeforeRestore(one, rules, now))
  return { decisions: [...sheet.decisionByBackup.values(), ...ofRestores], reliedOn: [...sheet.reliedOn] }
}

/** Returns the decisions of the retention rules alone, by the backup's name and oldest first. */
function decideByRules(
  ruledBackups: readonly AssessedBackup[],
  goodBackups: readonly AssessedBackup[],
  rules: PruneRules,
): Map<string, RetentionDecision> {
  // Every backup begins as kept for its doubt. The rules then overwrite the entries of those that have none.
  const decisionByBackup = new Map<string, RetentionDecision>()
  for (const one of ruledBackups)
    decisionByBackup.set(one.backup, { backup: one.backup, isKept: true, reason: `${findDoubt(one, rules.today)}` })

  // Suspect backups expire too, but must not push out the others. So the others are judged again, by themselves.
  for (const judged of [goodBackups, goodBackups.filter(({ problem }) => !problem)])
    for (const decision of applyRetention(judged, rules, isIncomplete)) decisionByBackup.set(decision.backup, decision)
  return decisionByBackup
}

/** The decisions so far, to which the protections add. A backup keeps the first reason that it was kept for. */
class DecisionSheet {
  readonly decisionByBackup: Map<string, RetentionDecision>
  readonly reliedOn = new Set<AssessedBackup>()
  readonly #unreadableBackups: ReadonlySet<string>

  constructor(decisionByBackup: Map<string, RetentionDecision>, unreadableBackups: ReadonlySet<string>) {
    this.decisionByBackup = decisionByBackup
    this.#unreadableBackups = unreadableBackups
  }

  /** Returns true if the backup would have been deleted otherwise. */
  keep(backup: string, reason: string): boolean {
    const decision = this.decisionByBackup.get(backup)
    if (!decision || decision.isKept) return false

    this.decisionByBackup.set(backup, { backup, isKept: true, reason })
    return true
  }

  /**
   * Keeps the candidates up to the first that can be read back, and relies on that one. If none can, keeps them all.
   * Returns true if any of them would have been deleted otherwise.
   */
  keepRestorePoint({ reason, candidates }: ProtectedRestorePoint): boolean {
    let hasSavedAny = false
    let keepReason = reason
    for (const candidate of candidates) {
      if (this.keep(candidate.backup, keepReason)) hasSavedAny = true
      if (this.#canBeReadBack(candidate)) {
        this.reliedOn.add(candidate)
        break
      }
      keepReason = `${candidate.backup} can't be read back`
    }
    return hasSavedAny
  }

  #canBeReadBack({ backup, hasArchivedObjects }: AssessedBackup): boolean {
    return !hasArchivedObjects && !this.#unreadableBackups.has(backup)
  }
}

/** The time for which a way back is kept counts from the first backup after the upgrade, so that one stays with it. */
function keepWaysBackFromUpgrades(sheet: DecisionSheet, oldestFirst: readonly AssessedBackup[], now: Date): void {
  for (const { postUpgradeBackup, ...restorePoint } of findUpgradeRestorePoints(oldestFirst, now)) {
    const wouldHaveExpired = sheet.keepRestorePoint(restorePoint)
    if (wouldHaveExpired && postUpgradeBackup !== undefined)
      sheet.keep(postUpgradeBackup, `the first after an upgrade: kept as long as ${restorePoint.candidates[0]?.backup}`)
  }
}

/** A doubtful backup shows that data has shrunk over days. No other manifest records that, so it stays too. */
function keepBackupsAroundDoubts(sheet: DecisionSheet, goodBackups: readonly AssessedBackup[], now: Date): void {
  for (const { doubtfulBackup, ...restorePoint } of findDoubtRestorePoints(goodBackups, now)) {
    sheet.keepRestorePoint(restorePoint)
    sheet.keep(doubtfulBackup, 'doubtful: kept as long as the backup from before')
  }
}

/** A restore may have to be resumed or repeated, so the backup that it has read stays for some days. */
function keepRecentlyRestored(sheet: DecisionSheet, goodBackups: readonly AssessedBackup[], now: Date): void {
  for (const { backup, restoredAt } of goodBackups) {
    if (!restoredAt) continue
    const expiry = new Date(restoredAt.getTime() + daysKeptAfterRestore * 86_400_000)
    if (expiry > now) sheet.keep(backup, `a restore has read it: kept until ${expiry.toISOString().slice(0, 10)}`)
  }
}

/** A backup from right before a restore only serves to undo that, so it expires after some days, whatever the rules say. */
function decideBackupBeforeRestore(one: AssessedBackup, { today }: PruneRules, now: Date): RetentionDecision {
  const expiry = getExpiryOfBackupBeforeRestore(one)
  const untilExpiry = `taken before a restore: kept until ${expiry.toISOString().slice(0, 10)}`

  const doubt = findDoubt(one, today)
  if (doubt !== undefined) return { backup: one.backup, isKept: true, reason: doubt }
  return { backup: one.backup, isKept: expiry > now, reason: untilExpiry }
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

  const decisionsNewestFirst = backupsNewestFirst.map((backup, index) => {
    const ruleVerdicts = ruleEvaluators.map(applyRule => applyRule(backup.takenAt, !lacksPart(backup)))
    return combineRuleVerdicts(backup.backup, ruleVerdicts, index === 0)
  })
  return decisionsNewestFirst.toReversed()
}

/** A backup is kept if any rule keeps it, or if it is the newest. */
function combineRuleVerdicts(backup: string, verdicts: readonly RuleVerdict[], isNewest: boolean): RetentionDecision {
  const keepReasons = verdicts.map(({ keepReason }) => keepReason).filter(reason => reason !== undefined)
  if (isNewest) keepReasons.push('newest that is signed and verified')
  if (keepReasons.length > 0) return { backup, isKept: true, reason: keepReasons.join('; ') }

  const reasonsAgainst = verdicts.map(({ not }) => not).filter(reason => reason !== undefined)
  return { backup, isKept: false, reason: reasonsAgainst.join('; ') }
}

/** Why a rule keeps a backup, or why `not`. A rule that is not configured gives neither. */
interface RuleVerdict {
  readonly keepReason?: string
  readonly not?: string
}

/** A rule is called once for each backup, newest first, and remembers those that it has seen. */
type RetentionRule = (takenAt: Date, isComplete: boolean) => RuleVerdict

function keepLastRule(backupsToKeepCount: number): RetentionRule {
  let seenBackupCount = 0
  return () => {
    seenBackupCount++
    if (seenBackupCount <= backupsToKeepCount) return { keepReason: `last ${backupsToKeepCount}` }
    return backupsToKeepCount > 0 ? { not: `not among the last ${backupsToKeepCount}` } : {}
  }
}

/**
 * A backup's age counts from the newest backup, and a complete backup's from the newest complete one. So none expires
 * while backups fail.
 */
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

/** Keeps the newest backup of each of the last `wanted` periods. Periods without a backup don't count. */
function keepPerPeriodRule(name: string, wanted: number, getPeriod: (takenAt: Date) => string): RetentionRule {
  if (wanted === 0) return () => ({})
  const visited = new Set<string>()
  return takenAt => {
    const period = getPeriod(takenAt)
    const isNewestInPeriod = !visited.has(period)
    visited.add(period)

    if (visited.size > wanted) return { not: `${name}: beyond the last ${wanted}` }
    if (!isNewestInPeriod) return { not: `${name}: a newer one of ${period}` }
    return { keepReason: `${name} ${period}` }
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

/** Returns a function that formats a time like `2026-11-20 14:00`. The last result is kept, since each rule asks for it. */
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
