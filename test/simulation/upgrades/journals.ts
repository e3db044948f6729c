// Reads the journals of the simulated workstation.
import { latestUnfinished, readRun, runsFolder } from '../../../src/engine/runs.ts'
import type { RunState } from '../../../src/engine/state.ts'

export async function stateOf(cluster: string, run: string): Promise<RunState | undefined> {
  const listed = await readRun(runsFolder(process.env, cluster), run)
  if ('unreadable' in listed) throw listed.unreadable
  return 'state' in listed ? listed.state : undefined
}

/** The run that holds the lock. */
export async function findUnfinishedRun(cluster: string): Promise<RunState | undefined> {
  const listed = await latestUnfinished(runsFolder(process.env, cluster))
  return listed && stateOf(cluster, listed.run)
}
