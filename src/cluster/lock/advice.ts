// Suggests commands for dealing with the run that holds the lock, from this workstation.

import { statSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, relative } from 'node:path'
import { DcosctlError } from '../../base/errors.ts'
import { type ShellCommand, type Suggestion, shell, suggest, toFlags } from '../../base/text/suggestion.ts'
import { whoami } from '../../cli/whoami.ts'
import { getJournalPath } from '../../engine/journal-file.ts'
import { getRunFolder, getRunsFolder } from '../../engine/runs.ts'
import { getRunbookTraits } from '../../plan/runbooks.ts'
import { describeLockPurpose } from './lock-holder.ts'
import { isProcessAlive } from './process-alive.ts'
import { ClusterBusyError, ClusterLockedError } from './zookeeper/errors.ts'
import type { LockOwner, LockRecord } from './zookeeper/format.ts'

export interface WorkstationInfo {
  readonly user: string
  readonly host: string
  /** Whether this user has the run's journal on this workstation. */
  readonly hasJournal: boolean
  /** The journal's folder on this host, and its default path on another host, relative to the home folder there. */
  readonly journal: { readonly here: string; readonly there: string }
  /** Returns true if this process is running on this workstation. */
  isAlive(pid: number): boolean
}

type Run = Pick<LockRecord, 'run' | 'runbook' | 'who' | 'restores'>
type Restores = NonNullable<Run['restores']>

export const isDestructiveRestore = (restores: Run['restores']): restores is Restores =>
  restores !== undefined && restores.how !== 'merge'

/**
 * Returns suggestions about the run that holds the lock. Pure.
 * @param driver the process that executes the run, as far as the cluster knows
 * @param good the last backup before the run
 */
export function suggestForLock(
  held: Run,
  driver: LockOwner | undefined,
  here: WorkstationInfo,
  good?: string,
): readonly Suggestion[] {
  if (!driver) return buildHintsSafestFirst(held, here, good)
  const { user, host, pid } = driver
  if (host !== here.host)
    return [
      `wait for it, or ask ${user} on ${host}`,
      suggest`if that process is dead, try again in a minute:  dcosctl status`,
    ]
  if (here.isAlive(pid))
    return [suggest`wait for it:  dcosctl status`, suggest`or stop it at a safe point:  kill ${pid}`]
  return buildHintsSafestFirst(held, here, good)
}

/** Suggests reviewing a destructive restore before resuming it, because that restore may have been a mistake. */
function buildHintsSafestFirst(held: Run, here: WorkstationInfo, good: string | undefined): readonly Suggestion[] {
  const general = suggestForInactiveRun(held, here)
  if (!isDestructiveRestore(held.restores)) return general
  const { only, how } = held.restores
  const path = only.startsWith('path:') && only.slice('path:'.length)
  const isHere = here.hasJournal && held.who.host === here.host
  const harm = how === 'mirror' ? 'deletes and overwrites' : 'overwrites'
  return [
    suggest`the ${describeLockPurpose(held)} ${harm}; first see what it did:  dcosctl backup diff ${good ?? 'latest'} ${toFlags({ path })}`,
    suggest`unless that was meant, end it:  dcosctl run abandon ${held.run} ${isHere ? [] : '--lost'} --reason '…'`,
    good === undefined
      ? suggest`then see which backup was the last before it:  dcosctl backup list`
      : suggest`then restore only what is missing:  dcosctl restore ${good} --only ${only}`,
    suggest`or let it go on, so that it ${harm} the rest${here.hasJournal ? '' : `, on ${held.who.host}`}:  dcosctl run ${here.hasJournal && !isHere ? 'adopt' : 'resume'} ${held.run}`,
  ]
}

/** Returns suggestions for a run that no process is executing. */
function suggestForInactiveRun({ run, runbook, who }: Run, here: WorkstationInfo): readonly Suggestion[] {
  const abandon = shell`dcosctl run abandon ${run} --reason '…'`
  const lost = shell`dcosctl run abandon ${run} --lost --reason '…'`
  const { isBackup } = getRunbookTraits({ runbook })
  const isFromHere = who.host === here.host
  if (here.hasJournal) {
    if (isBackup && isFromHere) return [suggest`end it:  ${abandon}`]
    if (isFromHere) return [suggest`continue it:  dcosctl run resume ${run}`, suggest`or give up:  ${abandon}`]
    return [suggest`if ${who.host} no longer works on it, take it over:  dcosctl run adopt ${run}`]
  }
  if (isFromHere && who.user === here.user)
    return [suggest`its journal is not on this host, so release the lock:  ${lost}`]
  const where = isFromHere ? `as ${who.user}` : `on ${who.host}`
  return [
    ...(isBackup
      ? [suggest`${where}:  ${abandon}`]
      : [suggest`${where}:  dcosctl run resume ${run}`, suggest`or ${where}, give up:  ${abandon}`]),
    ...(isFromHere || isBackup
      ? []
      : [
          suggest`or here, with a copy of its journal:  ${buildCopyJournalCommand(who, here)} && dcosctl run adopt ${run}`,
        ]),
    suggest`if its journal is lost, release the lock:  ${lost}`,
  ]
}

function buildCopyJournalCommand({ user, host }: LockOwner, { journal }: WorkstationInfo): ShellCommand {
  const folder = dirname(journal.here)
  return shell`mkdir -p ${folder} && scp -rp ${`${user}@${host}:${journal.there}`} ${folder}`
}

/** Collects the facts about this workstation that the suggestions depend on. */
export function getWorkstationInfo(cluster: string, run: string): WorkstationInfo {
  const { user, host } = whoami()
  const folder = getRunFolder(getRunsFolder(process.env, cluster), run)
  const file = statSync(getJournalPath(folder), { throwIfNoEntry: false })
  const journal = { here: folder, there: relative(homedir(), getRunFolder(getRunsFolder({}, cluster), run)) }
  return { user, host, hasJournal: file !== undefined && file.size > 0, journal, isAlive: isProcessAlive }
}

/**
 * Returns suggestions for a lock that belongs to another cluster file. Ensembles on the same hosts share the lock on
 * their disks, but not their journals.
 */
export const suggestForOtherClusterLock = ({
  cluster,
  run,
}: Pick<LockRecord, 'cluster' | 'run'>): readonly Suggestion[] => [
  suggest`that run belongs to the cluster file with the id ${cluster}; see what to do:  dcosctl status --config FILE`,
  suggest`only if that file is lost, release the lock:  dcosctl run abandon ${run} --lost --reason '…'`,
]

/** Adds suggestions for this workstation to a lock error. Other errors are returned unchanged. */
export function addLockSuggestions(error: unknown, cluster: { readonly name: string; readonly id: string }): unknown {
  const refused = error instanceof ClusterLockedError || error instanceof ClusterBusyError ? error : undefined
  if (!refused?.claim) return error
  const { claim, code, message, state } = refused
  const driver = refused instanceof ClusterBusyError ? claim.who : refused.holder?.who
  const next =
    claim.cluster === cluster.id
      ? suggestForLock(claim, driver, getWorkstationInfo(cluster.name, claim.run))
      : suggestForOtherClusterLock(claim)
  const output = [state, driver ? undefined : getRunbookTraits(claim).ifAbandoned].filter(each => each !== undefined)
  return new DcosctlError(code, { what: message, state: output.join('\n'), next, cause: refused })
}
