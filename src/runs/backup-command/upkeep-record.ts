// Remembers how the schedule's last prune and verification ended.

import { dirname, join } from 'node:path'
import { z } from 'zod'
import type { ClusterFile } from '../../cluster/config/schema.ts'
import { getRunsFolder } from '../../engine/runs.ts'
import { type UpkeepFailures, type UpkeepTask, upkeepTasks } from '../notify/backup-notice.ts'
import { getPreviousBackupState } from './previous-backup.ts'
import { type Attempt, attemptSchema } from './record.ts'
import { readRecordFile, writeRecordFile } from './record-file.ts'

const upkeepSchema = z.object({
  format: z.literal('dcosctl-last-upkeep'),
  version: z.literal(1),
  clusterId: z.string(),
  /** The day on which the backup before it began, in this host's time zone. */
  day: z.iso.date(),
  /** A task that was not due that day is missing. */
  attempts: z.partialRecord(z.enum(upkeepTasks), attemptSchema),
  /** This host's last verification of each backup, by the store's location and the backup's name. */
  verified: z.record(z.string(), z.record(z.string(), z.object({ at: z.iso.datetime(), isDamaged: z.boolean() }))),
})
export type UpkeepRecord = z.output<typeof upkeepSchema>

type StateEnvironment = { readonly XDG_STATE_HOME?: string | undefined }

const getPath = (environment: StateEnvironment, clusterName: string): string =>
  join(dirname(getRunsFolder(environment, clusterName)), 'last-upkeep.json')

/** @throws if the disk fails */
export const readUpkeepRecord = (
  environment: StateEnvironment,
  { name, id }: ClusterFile['cluster'],
): Promise<UpkeepRecord | undefined> => readRecordFile(getPath(environment, name), upkeepSchema, id)

export const writeUpkeepRecord = (environment: StateEnvironment, clusterName: string, record: UpkeepRecord) =>
  writeRecordFile(getPath(environment, clusterName), upkeepSchema.parse(record))

/** Returns what went wrong, or undefined if the task has succeeded or is still at work. */
export function findUpkeepFailure(attempt: Attempt, now: Date): string | undefined {
  if (attempt.ended) return attempt.ended.exit === 0 ? undefined : attempt.ended.what
  const state = getPreviousBackupState(attempt, now)
  if (state.kind === 'killed') return `Process ${state.pid} was killed.`
  if (state.kind === 'hangs') return `Process ${state.pid} seems to hang.`
  return undefined
}

export function getUpkeepFailures(record: UpkeepRecord | undefined, now: Date): UpkeepFailures {
  const failures: Partial<Record<UpkeepTask, boolean>> = {}
  for (const task of upkeepTasks) {
    const attempt = record?.attempts[task]
    if (attempt) failures[task] = findUpkeepFailure(attempt, now) !== undefined
  }
  return failures
}
