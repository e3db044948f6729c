// Reads what an installed schedule has run on this host. A backup that somebody took by hand is not among that.

import { stat } from 'node:fs/promises'
import { errorMessage } from '../base/errors.ts'
import { getPreviousBackupState, type PreviousBackupState } from '../runs/backup-command/previous-backup.ts'
import {
  getLastBackupRecordPath,
  type LastBackupRecord,
  readLastScheduledBackup,
} from '../runs/backup-command/record.ts'
import { readUpkeepRecord, type UpkeepRecord } from '../runs/backup-command/upkeep-record.ts'
import { getInstalledUpkeep, getScheduleMetadata, type InstalledSchedule } from './installed.ts'
import { getInstalledStateHome } from './state-home.ts'

export interface ScheduleResults {
  /** When the schedule's files were last written. */
  readonly since: Date
  /** Null if the schedule has not run yet. */
  readonly last: LastBackup | { readonly trouble: string } | null
  readonly upkeep: UpkeepRecord['attempts']
}

interface LastBackup {
  readonly record: LastBackupRecord
  readonly state: PreviousBackupState
}

export const getStateEnvironment = (schedule: InstalledSchedule) => ({
  XDG_STATE_HOME: getInstalledStateHome(schedule),
})

/** Returns undefined if the schedule's files don't say whose it is. */
export async function readScheduleResults(
  schedule: InstalledSchedule,
  now: Date,
): Promise<ScheduleResults | undefined> {
  const facts = getScheduleMetadata(schedule)
  if (!facts) return undefined
  const since = await getLastWriteTime(schedule)
  const environment = getStateEnvironment(schedule)

  try {
    const last = await lookUpLastBackup(getLastBackupRecordPath(environment, facts.cluster), facts.id, now)
    const upkeep = await readUpkeepRecord(environment, { name: facts.cluster, id: facts.id })
    return {
      since,
      last: last && !mayBeByHand(last.record, since) ? last : null,
      upkeep: upkeep && getInstalledUpkeep(schedule) ? upkeep.attempts : {},
    }
  } catch (error) {
    return { since, last: { trouble: errorMessage(error) }, upkeep: {} }
  }
}

/** Releases before 0.11 did not record who started a backup. One from before the schedule is not taken for its own. */
const mayBeByHand = ({ isScheduled, ended }: LastBackupRecord, installedAt: Date): boolean =>
  isScheduled === undefined && ended !== null && new Date(ended.at) < installedAt

async function lookUpLastBackup(recordPath: string, clusterId: string, now: Date): Promise<LastBackup | undefined> {
  const record = await readLastScheduledBackup(recordPath, clusterId)
  if (!record) return undefined
  const state = getPreviousBackupState(record, now)
  if (state.kind !== 'killed') return { record, state }

  const rereadRecord = await readLastScheduledBackup(recordPath, clusterId)
  if (rereadRecord?.started === record.started && !rereadRecord.ended) return { record, state }
  return lookUpLastBackup(recordPath, clusterId, now) // The backup ended between the two reads, so start over.
}

async function getLastWriteTime({ files }: InstalledSchedule): Promise<Date> {
  const existingFiles = files.filter(({ seen }) => seen.kind !== 'absent')
  const writeTimesMs = await Promise.all(existingFiles.map(async ({ path }) => (await stat(path)).mtimeMs))
  return new Date(Math.max(...writeTimesMs))
}
