// Decides which backups the retention rules keep, and why.
import type { RetentionRules } from '../../plan/actions.ts'
import { compareBackupsOldestFirst, type DatedBackup } from '../../store/order.ts'

export interface RetentionDecision {
  readonly backup: string
  readonly isKept: boolean
  /** The rules that keep the backup or, if none does, the reason why not. */
  readonly because: string
}

/**
 * Returns a decision for each backup, oldest first. Removing a backup that isn't kept doesn't change the other
 * decisions, so prunes can be interrupted, repeated and run concurrently.
 * @param counted backups that are known to be good
 */
export function applyRetention(
  counted: readonly DatedBackup[],
  { keep, zone }: RetentionRules,
): readonly RetentionDecision[] {
  const newestFirst = counted.toSorted(compareBackupsOldestFirst).toReversed()
  const rules = [
    keepLastRule(keep.last),
    ...periods(zone).map(({ name, of }) => keepPerPeriodRule(name, keep[name], of)),
  ]
  return newestFirst
    .map(({ backup, takenAt }, index) => {
      const answer = rules.map(rule => rule(takenAt))
      const keeps = [
        ...answer.flatMap(({ keeps: reason }) => reason ?? []),
        ...(index === 0 ? ['newest that is signed and verified'] : []),
      ]
      const because = keeps.length > 0 ? keeps : answer.flatMap(({ not }) => not ?? [])
      return { backup, isKept: keeps.length > 0, because: because.join('; ') }
    })
    .toReversed()
}

/** A rule is called once for each backup, newest first. It returns an empty object if it is not configured. */
type RetentionRule = (takenAt: Date) => { readonly keeps?: string; readonly not?: string }

function keepLastRule(wanted: number): RetentionRule {
  let seen = 0
  return () => {
    seen++
    if (seen <= wanted) return { keeps: `last ${wanted}` }
    return wanted > 0 ? { not: `not among the last ${wanted}` } : {}
  }
}

function keepPerPeriodRule(name: string, wanted: number, of: (takenAt: Date) => string): RetentionRule {
  const visited = new Set<string>()
  return takenAt => {
    const period = of(takenAt)
    const isNewest = !visited.has(period)
    visited.add(period)
    if (isNewest && visited.size <= wanted) return { keeps: `${name} ${period}` }
    if (wanted === 0) return {}
    return { not: visited.size > wanted ? `${name}: beyond the last ${wanted}` : `${name}: a newer one of ${period}` }
  }
}

function periods(zone: string) {
  const day = dayIn(zone)
  return [
    { name: 'daily', of: day },
    { name: 'weekly', of: (takenAt: Date) => weekOf(day(takenAt)) },
    { name: 'monthly', of: (takenAt: Date) => day(takenAt).slice(0, 7) },
    { name: 'yearly', of: (takenAt: Date) => day(takenAt).slice(0, 4) },
  ] as const
}

/** Returns a function that formats a date in the given time zone, such as `2026-11-20`. */
function dayIn(zone: string): (takenAt: Date) => string {
  const format = new Intl.DateTimeFormat('en-US', { timeZone: zone, year: 'numeric', month: '2-digit', day: '2-digit' })
  return takenAt => {
    const parts = new Map(format.formatToParts(takenAt).map(({ type, value }) => [type, value]))
    return `${parts.get('year')?.padStart(4, '0')}-${parts.get('month')}-${parts.get('day')}`
  }
}

const dayMs = 24 * 60 * 60 * 1000

/** Returns the ISO 8601 week of a day. Weeks begin on Monday, and belong to the year that has their Thursday. */
function weekOf(day: string): string {
  const at = new Date(`${day}T00:00:00Z`)
  const thursday = new Date(at.getTime() + (3 - ((at.getUTCDay() + 6) % 7)) * dayMs)
  const year = thursday.getUTCFullYear()
  const week = 1 + Math.floor((thursday.getTime() - Date.UTC(year, 0, 1)) / dayMs / 7)
  return `${year}-W${String(week).padStart(2, '0')}`
}
