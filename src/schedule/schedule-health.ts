// Checks whether scheduled backups succeed, by the latest one and by their age. Pure.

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
  /** When its file was last written. Earlier nights are ignored. */
  readonly since: Date
}

/** Milliseconds beside the jitter: cron looks once a minute, and the host may be busy. */
const graceMs = 5 * 60_000

/**
 * An upgrade may cause one night to be skipped, so the newest backup may be two nights old.
 * Nights, not hours: `30 1 * * 1-5` has weekends. @param until now, or when a running backup began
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

/** Every backup leaves a record as it starts, also one that fails or is skipped. */
export function missedStart({ ended }: LastBackup, scheduled: Scheduled, now: Date): ScheduleProblem | undefined {
  const [due] = nightsDue(scheduled, now)
  if (!due || !ended || Date.parse(ended.at) >= due.getTime()) return undefined
  const log = scheduled.facts.system === 'cron' ? '-t CRON -t CROND -t crond' : "-u 'dcosctl-backup-*'"
  return {
    what: `the backup that was due ${due.toISOString()} did not start`,
    next: `if this host was on, see why:  sudo journalctl ${log}`,
  }
}

/** The latest two, newest first. */
function nightsDue({ facts: { cron, jitter }, since }: Scheduled, until: Date): readonly Date[] {
  const over = new Date(until.getTime() - jitter * 1000 - graceMs)
  return previousRuns({ text: cron }, 2, over).filter(night => night > since)
}
