// Picks the run for `run resume` and `run abandon` if you name none.

import type { World } from '../cluster/context/world.ts'
import { lockHeld } from '../cluster/lock/held.ts'
import { latestUnfinished, readRun, runsFolder } from '../engine/runs.ts'

/**
 * Returns the named run, or one that ended here but still holds the lock because its process died. Undefined means the
 * latest unfinished run.
 */
export async function runToEnd(world: World, named: string | undefined): Promise<string | undefined> {
  const runs = runsFolder(process.env, world.file.cluster.name)
  if (named !== undefined || (await latestUnfinished(runs))) return named
  const lock = await lockHeld(world).catch(() => undefined)
  return lock && 'state' in (await readRun(runs, lock.run)) ? lock.run : undefined
}
