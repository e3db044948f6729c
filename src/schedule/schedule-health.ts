// Checks that scheduled backups succeed, from the last result and the age of the newest good backup. Pure.

import type { ActionableProblem } from '../base/findings.ts'
import { type Suggestion, shell, suggest } from '../base/text/suggestion.ts'
import { formatAge } from '../cluster/config/duration.ts'
import { explainNoGoodBackup, type NewestBackupLookup } from '../runs/backup-command/newest-good.ts'
import type { PreviousBackupState } from '../runs/backup-command/previous-backup.ts'
import type { LastBackupRecord } from '../runs/backup-command/record.ts'
import { findUpkeepFailure, type UpkeepRecord } from '../runs/backup-command/upkeep-record.ts'
import { type UpkeepTask, upkeepTaskNouns, upkeepTasks } from '../runs/notify/backup-notice.ts'
import type { ScheduleMetadata } from './managed-file.ts'
import { getPreviousStarts } from './start-times.ts'

const takeBackupSuggestion = suggest`take one, and see why it fails:  dcosctl backup`

export function findLastBackupProblem(
  { started, ended: ending }: LastBackupRecord,
  lastBackupState: PreviousBackupState,
): ActionableProblem | undefined {
  switch (lastBackupState.kind) {
    case 'ended':
      if (!ending || ending.exit === 0 || ending.code === 'SKIPPED') return undefined
      if (ending.code === 'CHECK_FAILED')
        return {
          message: 'the last backup lacks a part or a copy',
          suggestion: suggest`see which:  dcosctl backup list`,
        }
      return {
        message: `the last backup failed (${ending.code}, exit ${ending.exit})`,
        suggestion: takeBackupSuggestion,
      }
    case 'killed':
      return {
        message: `the last backup, started ${started}, was killed (process ${lastBackupState.pid})`,
        suggestion: takeBackupSuggestion,
      }
    case 'hangs':
      return {
        message: `the last backup, started ${started}, seems to hang (process ${lastBackupState.pid})`,
        suggestion: suggest`end it, then take a new one:  kill ${lastBackupState.pid}`,
      }
    case 'at work':
    case 'unknown':
      return undefined
  }
}

const upkeepSuggestions: Readonly<Record<UpkeepTask, Suggestion>> = {
  prune: suggest`prune by hand, and see why it fails:  dcosctl backup prune`,
  verify: suggest`see which backups are damaged:  dcosctl backup verify --all --level stored`,
}

export function findUpkeepProblems(attempts: UpkeepRecord['attempts'], now: Date): readonly ActionableProblem[] {
  const problems: ActionableProblem[] = []
  for (const task of upkeepTasks) {
    const attempt = attempts[task]
    const failure = attempt && findUpkeepFailure(attempt, now)
    if (failure === undefined) continue
    const reason = failure.replaceAll('\n', ' ').replace(/\.$/, '')
    problems.push({
      message: `the last ${upkeepTaskNouns[task]} failed: ${reason}`,
      suggestion: upkeepSuggestions[task],
    })
  }
  return problems
}

export interface ScheduleTiming {
  readonly facts: Pick<ScheduleMetadata, 'cron' | 'jitter' | 'system'>
  /** The time when the schedule's file was last written. Backups that were due earlier are ignored. */
  readonly since: Date
}

/** A grace period on top of the jitter, because cron checks once a minute and the host may be busy. */
const graceMs = 5 * 60_000

/**
 * Reports a newest good backup that is too old, but only after two missed backups, since an upgrade may cause one to be
 * skipped. Counts scheduled times rather than hours, because `30 1 * * 1-5` skips weekends.
 * @param nowOrBackupStart now, or the start of a backup that is running
 */
export function findBackupAgeProblem(
  newestBackupLookup: NewestBackupLookup,
  scheduleTiming: ScheduleTiming,
  nowOrBackupStart: Date,
  now: Date,
): ActionableProblem | undefined {
  if ('unknown' in newestBackupLookup)
    return {
      message: `the age of the newest good backup is unknown (${newestBackupLookup.unknown})`,
      suggestion: suggest`find out why the store does not answer:  dcosctl backup list`,
    }
  const { good } = newestBackupLookup
  const [lastDueAt, secondLastDueAt] = listDueTimes(scheduleTiming, nowOrBackupStart)
  if (!good)
    return (
      lastDueAt && {
        message: `${explainNoGoodBackup(newestBackupLookup)}, and one was due ${lastDueAt.toISOString()}`,
        suggestion: takeBackupSuggestion,
      }
    )
  if (!secondLastDueAt || Date.parse(good.finished) >= secondLastDueAt.getTime()) return undefined
  const newestBackupAgeText = formatAge(good.finished, now)
  const message = `the newest good backup, ${good.backup}, is ${newestBackupAgeText} old, and two were due since`
  return { message, suggestion: takeBackupSuggestion }
}

/**
 * Detects a backup that never started. Every backup writes a record when it starts, even one that fails or is skipped.
 */
export function findMissedScheduledBackup(
  last: LastBackupRecord | undefined,
  timing: ScheduleTiming,
  now: Date,
): ActionableProblem | undefined {
  const [lastDueAt] = listDueTimes(timing, now)
  if (!lastDueAt) return undefined
  const wasAtWorkSince = last && (!last.ended || Date.parse(last.ended.at) >= lastDueAt.getTime())
  if (wasAtWorkSince) return undefined
  const journalArgs = timing.facts.system === 'cron' ? shell`-t CRON -t CROND -t crond` : shell`-u 'dcosctl-backup-*'`
  return {
    message: `the backup that was due ${lastDueAt.toISOString()} did not start`,
    suggestion: suggest`if this host was on, see why:  sudo journalctl ${journalArgs}`,
  }
}

/** Returns the last two times at which a backup was due, newest first. */
function listDueTimes({ facts, since: installedAt }: ScheduleTiming, cutoffTime: Date): readonly Date[] {
  const cutoffMinusGrace = new Date(cutoffTime.getTime() - facts.jitter * 1000 - graceMs)
  return getPreviousStarts(facts, 2, cutoffMinusGrace).filter(scheduledStart => scheduledStart > installedAt)
}
