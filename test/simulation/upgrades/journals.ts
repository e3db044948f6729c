// Reads the journals of the simulated workstation.
import { findLatestUnfinishedRun, getRunsFolder, readRun } from '../../../src/engine/runs.ts'
import type { RunState } from '../../../src/engine/state.ts'

export async function stateOf(cluster: string, run: string): Promise<RunState | undefined> {
  const listed = await readRun(getRunsFolder(process.env, cluster), run)
  if ('readError' in listed) throw listed.readError
  return 'state' in listed ? listed.state : undefined
}

/** The run that holds the lock. */
export async function findUnfinishedRun(cluster: string): Promise<RunState | undefined> {
  const listed = await findLatestUnfinishedRun(getRunsFolder(process.env, cluster))
  return listed && stateOf(cluster, listed.run)
}
