// Suggests commands for dealing with the run that holds the lock, from this workstation.

import { statSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, relative } from 'node:path'
import { DcosctlError } from '../../base/errors.ts'
import { type ShellCommand, type Suggestion, shell, suggest, toFlags } from '../../base/text/suggestion.ts'
import { getJournalPath } from '../../engine/journal-file.ts'
import { getRunFolder, getRunsFolder } from '../../engine/runs.ts'
import { getRunbookTraits } from '../../plan/runbooks.ts'
import { describeLockPurpose } from './lock-holder.ts'
import { isProcessAlive } from './process-alive.ts'
import { whoami } from './whoami.ts'
import { ClusterBusyError, ClusterLockedError } from './zookeeper/errors.ts'
import type { LockOwner, LockRecord } from './zookeeper/format.ts'

export interface WorkstationInfo {
  readonly user: string
  readonly host: string
  /** Whether this user has the run's journal on this workstation. */
  readonly hasJournal: boolean
  /** True if that journal has not grown for an hour. */
  readonly isJournalSilent?: boolean
  /** The journal's folder on this host, and its default path on another host, relative to the home folder there. */
  readonly journal: { readonly localPath: string; readonly remotePath: string }
  /** Returns true if this process is running on this workstation. */
  isAlive(pid: number): boolean
}

type Run = Pick<LockRecord, 'run' | 'runbook' | 'who' | 'restores'>
type Restores = NonNullable<Run['restores']>

export const isDestructiveRestore = (restoreRequest: Run['restores']): restoreRequest is Restores =>
  restoreRequest !== undefined && restoreRequest.how !== 'merge'

/**
 * Returns suggestions about the run that holds the lock. Pure.
 * @param runProcess the process that executes the run, as far as the cluster knows
 * @param backupIdBeforeRun the last backup before the run
 */
export function suggestForLock(
  lockingRun: Run,
  runProcess: LockOwner | undefined,
  localWorkstation: WorkstationInfo,
  backupIdBeforeRun?: string,
): readonly Suggestion[] {
  if (!runProcess) return buildHintsSafestFirst(lockingRun, localWorkstation, backupIdBeforeRun)
  const { user: holderUser, host, pid } = runProcess
  if (host !== localWorkstation.host)
    return [
      `wait for it, or ask ${holderUser} on ${host}`,
      suggest`if that process is dead, try again in a minute:  dcosctl status`,
    ]
  if (!localWorkstation.isAlive(pid)) return buildHintsSafestFirst(lockingRun, localWorkstation, backupIdBeforeRun)

  const waitSuggestion = suggest`wait for it:  dcosctl status`
  if (!localWorkstation.isJournalSilent) return [waitSuggestion]
  return [waitSuggestion, suggest`it has been silent for over an hour; if it hangs, stop it:  kill ${pid}`]
}

/** Suggests reviewing a destructive restore before resuming it, because that restore may have been a mistake. */
function buildHintsSafestFirst(
  lockingRun: Run,
  localWorkstation: WorkstationInfo,
  backupIdBeforeRun: string | undefined,
): readonly Suggestion[] {
  const inactiveRunSuggestions = suggestForInactiveRun(lockingRun, localWorkstation)
  if (!isDestructiveRestore(lockingRun.restores)) return inactiveRunSuggestions
  const { only: restoreScope, how: restoreMode } = lockingRun.restores
  const restoredZnodePath = restoreScope.startsWith('path:') && restoreScope.slice('path:'.length)
  const isLocalRun = localWorkstation.hasJournal && lockingRun.who.host === localWorkstation.host
  const effectPhrase = restoreMode === 'mirror' ? 'deletes and overwrites' : 'overwrites'
  return [
    suggest`the ${describeLockPurpose(lockingRun)} ${effectPhrase}; first see what it did:  dcosctl backup diff ${backupIdBeforeRun ?? 'latest'} ${toFlags({ path: restoredZnodePath })}`,
    suggest`unless that was meant, end it:  dcosctl run abandon ${lockingRun.run} ${isLocalRun ? [] : '--lost'} --reason '…'`,
    backupIdBeforeRun === undefined
      ? suggest`then see which backup was the last before it:  dcosctl backup list`
      : suggest`then restore only what is missing:  dcosctl restore ${backupIdBeforeRun} --only ${restoreScope}`,
    suggest`or let it go on, so that it ${effectPhrase} the rest${localWorkstation.hasJournal ? '' : `, on ${lockingRun.who.host}`}:  dcosctl run ${localWorkstation.hasJournal && !isLocalRun ? 'adopt' : 'resume'} ${lockingRun.run}`,
  ]
}

/** Returns suggestions for a run that no process is executing. */
function suggestForInactiveRun({ run, runbook, who }: Run, workstation: WorkstationInfo): readonly Suggestion[] {
  const abandonCmd = shell`dcosctl run abandon ${run} --reason '…'`
  const abandonLostCommand = shell`dcosctl run abandon ${run} --lost --reason '…'`
  const { isBackup } = getRunbookTraits({ runbook })
  const isFromThisHost = who.host === workstation.host
  if (workstation.hasJournal) {
    if (isBackup && isFromThisHost) return [suggest`end it:  ${abandonCmd}`]
    if (isFromThisHost) return [suggest`continue it:  dcosctl run resume ${run}`, suggest`or give up:  ${abandonCmd}`]
    return [suggest`if ${who.host} no longer works on it, take it over:  dcosctl run adopt ${run}`]
  }
  if (isFromThisHost && who.user === workstation.user)
    return [suggest`its journal is not on this host, so release the lock:  ${abandonLostCommand}`]
  const locationText = isFromThisHost ? `as ${who.user}` : `on ${who.host}`
  return [
    ...(isBackup
      ? [suggest`${locationText}:  ${abandonCmd}`]
      : [suggest`${locationText}:  dcosctl run resume ${run}`, suggest`or ${locationText}, give up:  ${abandonCmd}`]),
    ...(isFromThisHost || isBackup
      ? []
      : [
          suggest`or here, with a copy of its journal:  ${buildCopyJournalCommand(who, workstation)} && dcosctl run adopt ${run}`,
        ]),
    suggest`if its journal is lost, release the lock:  ${abandonLostCommand}`,
  ]
}

function buildCopyJournalCommand({ user, host }: LockOwner, { journal: paths }: WorkstationInfo): ShellCommand {
  const localRunsFolder = dirname(paths.localPath)
  return shell`mkdir -p ${localRunsFolder} && scp -rp ${`${user}@${host}:${paths.remotePath}`} ${localRunsFolder}`
}

/** Collects the facts about this workstation that the suggestions depend on. */
export function getWorkstationInfo(cluster: string, run: string): WorkstationInfo {
  const { user, host } = whoami()
  const folder = getRunFolder(getRunsFolder(process.env, cluster), run)
  const journalStat = statSync(getJournalPath(folder), { throwIfNoEntry: false })
  const journal = { localPath: folder, remotePath: relative(homedir(), getRunFolder(getRunsFolder({}, cluster), run)) }
  const hasJournal = journalStat !== undefined && journalStat.size > 0
  const isJournalSilent = hasJournal && Date.now() - journalStat.mtimeMs > 3_600_000
  return { user, host, hasJournal, isJournalSilent, journal, isAlive: isProcessAlive }
}

/**
 * Returns suggestions for a lock that belongs to another cluster file. Ensembles on the same hosts share the lock on
 * their disks, but not their journals.
 */
export const suggestForOtherClusterLock = ({
  cluster: clusterId,
  run: runName,
}: Pick<LockRecord, 'cluster' | 'run'>): readonly Suggestion[] => [
  suggest`that run belongs to the cluster file with the id ${clusterId}; see what to do:  dcosctl status --config FILE`,
  suggest`only if that file is lost, release the lock:  dcosctl run abandon ${runName} --lost --reason '…'`,
]

/** Adds suggestions for this workstation to a lock error. Other errors are returned unchanged. */
export function addLockSuggestions(error: unknown, nameAndId: { readonly name: string; readonly id: string }): unknown {
  const lockError = error instanceof ClusterLockedError || error instanceof ClusterBusyError ? error : undefined
  if (!lockError?.lock) return error
  const { lock, code, message, state } = lockError
  const lockOwner = lockError instanceof ClusterBusyError ? lock.who : lockError.holder?.who
  const suggestions =
    lock.cluster === nameAndId.id
      ? suggestForLock(lock, lockOwner, getWorkstationInfo(nameAndId.name, lock.run))
      : suggestForOtherClusterLock(lock)
  const notes = [state, lockOwner ? undefined : getRunbookTraits(lock).abandonNote].filter(line => line !== undefined)
  return new DcosctlError(code, { what: message, state: notes.join('\n'), next: suggestions, cause: lockError })
}
