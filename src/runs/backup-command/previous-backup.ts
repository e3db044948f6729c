// Checks whether the previous backup on this host is still running, or hangs.

import { DcosctlError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { formatAge } from '../../cluster/config/duration.ts'
import { isProcessAlive, readProcessStart } from '../../cluster/lock/process-alive.ts'
import type { Attempt, LastBackupRecord } from './record.ts'

/** A backup that takes longer counts as hanging, for example on a dead NFS server. */
export const hungBackupThresholdHours = 24

/** The state of the last recorded backup on this host. */
export type PreviousBackupState =
  | { readonly kind: 'ended' }
  | { readonly kind: 'at work' | 'hangs' | 'killed'; readonly pid: number }
  /** The record names no process, because the host has no /proc. */
  | { readonly kind: 'unknown' }

export function getPreviousBackupState({ started, process, ended }: Attempt, now: Date): PreviousBackupState {
  if (ended) return { kind: 'ended' }
  if (!process) return { kind: 'unknown' }
  const { pid, mark: fingerprint } = process
  // Unlike `isSameProcessAlive`, this does not wait for a process that `hidepid` hides: it is another user's.
  if (!isProcessAlive(pid) || readProcessStart(pid) !== fingerprint) return { kind: 'killed', pid }
  return { kind: now.getTime() - Date.parse(started) < hungBackupThresholdHours * 3_600_000 ? 'at work' : 'hangs', pid }
}

/**
 * Returns SKIPPED while the previous backup is running, REFUSED if it hangs, or undefined if this one may start.
 */
export function checkPreviousBackupEnded(
  lastBackupRecord: LastBackupRecord | undefined,
  now: Date,
): DcosctlError | undefined {
  if (!lastBackupRecord) return undefined
  const previousBackupState = getPreviousBackupState(lastBackupRecord, now)
  if (previousBackupState.kind !== 'at work' && previousBackupState.kind !== 'hangs') return undefined
  const { pid } = previousBackupState
  const stillRunningText = `The backup that started at ${lastBackupRecord.started} on this host (process ${pid}) is still running`
  const state = 'No other backup was started.'
  if (previousBackupState.kind === 'at work')
    return new DcosctlError('SKIPPED', { what: `${stillRunningText}.`, state })
  return new DcosctlError('REFUSED', {
    what: `${stillRunningText} after ${formatAge(lastBackupRecord.started, now)}. It seems to hang, and no other backup can start.`,
    state,
    next: [
      suggest`see what it waits for:  ps -o pid,etime,stat,wchan:32,args -p ${pid}`,
      suggest`end it:  kill ${pid}`,
      suggest`then take a new backup:  dcosctl backup`,
    ],
  })
}
