// Finds the run that a command means: the named one, or the latest unfinished one.

import { DcosctlError, refusedError, usageError } from '../base/errors.ts'
import { type ShellCommand, shell, suggest } from '../base/text/suggestion.ts'
import { type ConfigFlag, loadConfig } from '../cli/load-config.ts'
import { DamagedJournalError } from '../engine/journal.ts'
import { findLatestUnfinishedRun, getRunsFolder, type ListedRun, readRun } from '../engine/runs.ts'
import { type RunState, replayRunEvents } from '../engine/state.ts'

/** A run whose journal could be read. */
export type LoadedRun = Extract<ListedRun, { state: RunState }>

/**
 * Loads the named run, or else the latest unfinished one.
 * @throws DcosctlError USAGE if there is none, or the error that makes its journal unreadable
 */
export async function loadRun(clusterName: string, runName: string | undefined): Promise<LoadedRun> {
  const foundRun = await find(clusterName, runName)
  if ('readError' in foundRun) throw foundRun.readError
  return foundRun
}

/** Like `loadRun`, but reads the cluster file first. For commands that don't connect to the cluster. */
export async function loadRunFromFlags(flags: ConfigFlag, runName: string | undefined): Promise<LoadedRun> {
  const { cluster } = await loadConfig(flags)
  return loadRun(cluster.name, runName)
}

/** Like `loadRun`, but reads a damaged journal up to the damage, which is enough to end the run. */
export async function loadRunAllowingDamage(clusterName: string, runName: string | undefined): Promise<LoadedRun> {
  const foundRun = await find(clusterName, runName)
  if (!('readError' in foundRun)) return foundRun
  const { run, folder, readError } = foundRun
  if (!(readError instanceof DamagedJournalError)) throw readError
  const { intactRecords } = readError
  const state = replayRunEvents(intactRecords.map(({ event }) => event))
  const firstRecord = intactRecords.at(0)
  const last = intactRecords.at(-1)
  if (state && firstRecord && last) return { run, folder, state, startedAt: firstRecord.at, lastAt: last.at }
  throw refusedError(
    `The journal of run ${run} can't be read: ${readError.message}`,
    suggest`check the cluster:  dcosctl check`,
    suggest`then release the lock:  ${buildReleaseCommand(run)}`,
  )
}

async function find(clusterName: string, runName: string | undefined) {
  const runsDir = getRunsFolder(process.env, clusterName)
  const listedRun = runName === undefined ? await findLatestUnfinishedRun(runsDir) : await readRun(runsDir, runName)
  if (listedRun && !('neverBegan' in listedRun)) return listedRun
  throw new DcosctlError('USAGE', {
    what:
      runName === undefined
        ? `There is no unfinished run of ${clusterName} on this host.`
        : `There is no run ${runName} of ${clusterName} on this host.`,
    state: 'Nothing was changed.',
    next: [
      suggest`see all runs:  dcosctl run list`,
      // The run may be on another workstation, or may have died before it wrote to its journal.
      suggest`see who holds the lock, and how to continue:  dcosctl status`,
    ],
  })
}

const buildReleaseCommand = (runName: string): ShellCommand => shell`dcosctl run abandon ${runName} --lost --reason …`

/**
 * Returns the name given for `run abandon --lost`. A lost run has no journal here, so the operator must name it.
 * @throws DcosctlError USAGE
 */
export function requireLostRunName(lostRunName: string | undefined): string {
  if (lostRunName !== undefined) return lostRunName
  throw usageError(
    'Name the run that is lost.',
    suggest`see who holds the lock:  dcosctl status`,
    suggest`then:  dcosctl run abandon RUN --lost --reason …`,
  )
}
