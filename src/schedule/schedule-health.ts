// Checks that scheduled backups succeed, from the last result and the age of the newest good backup. Pure.

import { ageOf } from '../cluster/config/duration.ts'
import { previousRuns } from '../formats/cron-expression.ts'
import { type Newest, whyNone } from '../runs/backup/newest-good.ts'
import type { PreviousState } from '../runs/backup/previous-backup.ts'
import type { LastBackup } from '../runs/backup/record.ts'
import type { ScheduleFacts } from './managed-file.ts'

export interface ScheduleProblem {
  readonly what: string
  readonly next: string
}

const seeWhy = 'take one, and see why it fails:  dcosctl backup'

export function lastProblem({ started, ended }: LastBackup, stands: PreviousState): ScheduleProblem | undefined {
  switch (stands.is) {
    case 'ended':
      if (!ended || ended.exit === 0 || ended.code === 'SKIPPED') return undefined
      if (ended.code === 'CHECK_FAILED')
        return { what: 'the last backup lacks a part or a copy', next: 'see which:  dcosctl backup list' }
      return { what: `the last backup failed (${ended.code}, exit ${ended.exit})`, next: seeWhy }
    case 'killed':
      return {
        what: `the last backup, started ${started}, was killed (process ${stands.pid})`,
        next: seeWhy,
      }
    case 'hangs':
      return {
        what: `the last backup, started ${started}, seems to hang (process ${stands.pid})`,
        next: `end it, then take a new one:  kill ${stands.pid}`,
      }
    case 'at work':
    case 'unknown':
      return undefined
  }
}

export interface Scheduled {
  readonly facts: Pick<ScheduleFacts, 'cron' | 'jitter' | 'system'>
  /** The time when the schedule's file was last written. Backups that were due earlier are ignored. */
  readonly since: Date
}

/** A grace period on top of the jitter, because cron checks once a minute and the host may be busy. */
const graceMs = 5 * 60_000

/**
 * Reports a problem only after two missed backups, since an upgrade may cause one to be skipped. Counts scheduled times
 * rather than hours, because `30 1 * * 1-5` skips weekends.
 * @param until now, or the start of a backup that is running
 */
export function newestProblem(
  newest: Newest,
  scheduled: Scheduled,
  until: Date,
  now: Date,
): ScheduleProblem | undefined {
  if ('unknown' in newest)
    return {
      what: `the age of the newest good backup is unknown (${newest.unknown})`,
      next: 'find out why the store does not answer:  dcosctl backup list',
    }
  const { good } = newest
  const [latest, before] = nightsDue(scheduled, until)
  if (!good) return latest && { what: `${whyNone(newest)}, and one was due ${latest.toISOString()}`, next: seeWhy }
  if (!before || Date.parse(good.finished) >= before.getTime()) return undefined
  const age = ageOf(good.finished, now)
  return { what: `the newest good backup, ${good.backup}, is ${age} old, and two were due since`, next: seeWhy }
}

/**
 * Detects a backup that never started. Every backup writes a record when it starts, even one that fails or is skipped.
 */
export function missedStart({ ended }: LastBackup, scheduled: Scheduled, now: Date): ScheduleProblem | undefined {
  const [due] = nightsDue(scheduled, now)
  if (!due || !ended || Date.parse(ended.at) >= due.getTime()) return undefined
  const log = scheduled.facts.system === 'cron' ? '-t CRON -t CROND -t crond' : "-u 'dcosctl-backup-*'"
  return {
    what: `the backup that was due ${due.toISOString()} did not start`,
    next: `if this host was on, see why:  sudo journalctl ${log}`,
  }
}

/** Returns the last two times at which a backup was due, newest first. */
function nightsDue({ facts: { cron, jitter }, since }: Scheduled, until: Date): readonly Date[] {
  const over = new Date(until.getTime() - jitter * 1000 - graceMs)
  return previousRuns({ text: cron }, 2, over).filter(night => night > since)
}
