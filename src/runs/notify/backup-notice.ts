// The start and the result of one backup, as notifications describe them.

import { z } from 'zod'
import type { ErrorCode } from '../../base/errors.ts'
import type { Suggestion } from '../../base/text/suggestion.ts'

export type NotificationEvent = 'start' | 'success' | 'failure' | 'skipped'

/** What a schedule does once a day after a backup, in its order. */
export const upkeepTasks = ['prune', 'verify'] as const
export type UpkeepTask = (typeof upkeepTasks)[number]
export const upkeepTaskNouns: Readonly<Record<UpkeepTask, string>> = { prune: 'prune', verify: 'verification' }

/** Whether each task has failed the last time. One that the schedule does not do is missing. */
export type UpkeepFailures = Readonly<Partial<Record<UpkeepTask, boolean>>>

/** A summary of a complete backup, so that it can be reported without reading the store again. */
export const goodBackupSummarySchema = z.object({
  backup: z.string(),
  started: z.iso.datetime(),
  finished: z.iso.datetime(),
  bytes: z.number(),
  objects: z.number(),
  level: z.enum(['decoded', 'stored']),
})
export type GoodBackupSummary = Readonly<z.output<typeof goodBackupSummarySchema>>

/** The fields of a finished backup that metrics need. */
interface FinishedBackup {
  readonly started: string
  readonly ended: string
  readonly exit: number
}

/** The metrics of one store. Unknown values are left out. */
export interface StoreMetrics {
  readonly name: string
  readonly isUp?: boolean
  /** The time when the store's newest good backup ended, or null if it has none. */
  readonly newestAt?: string | null | undefined
  readonly hasLost?: boolean
}

export interface BackupStartedNotice {
  readonly cluster: { readonly name: string; readonly id: string }
  readonly host: string
  readonly started: string
  /** The previous backup: its metrics remain until this one has finished. */
  readonly previous?: FinishedBackup
  readonly stores?: readonly StoreMetrics[]
  readonly upkeepFailures?: UpkeepFailures
}

export interface BackupEndedNotice extends BackupStartedNotice, FinishedBackup {
  /** DONE, or the name of the error. */
  readonly code: 'DONE' | ErrorCode
  readonly what: string
  readonly state?: string
  readonly next: readonly Suggestion[]
  readonly warnings?: readonly string[]
  /** The newest good backup, this one included. Null if there is none, undefined if unknown. */
  readonly newest: GoodBackupSummary | null | undefined
  /** Why `newest` is unknown. */
  readonly newestTrouble?: string | undefined
}

export function getNotificationEvent(notice: BackupStartedNotice | BackupEndedNotice): NotificationEvent {
  if (!('code' in notice)) return 'start'
  return notice.code === 'DONE' ? 'success' : notice.code === 'SKIPPED' ? 'skipped' : 'failure'
}

export const getElapsedSeconds = ({ started, ended }: { readonly started: string; readonly ended: string }): number =>
  Math.max(0, (Date.parse(ended) - Date.parse(started)) / 1000)
