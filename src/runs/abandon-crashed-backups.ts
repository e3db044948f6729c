// Abandons backups of this workstation that crashed while a service was stopped.

import { because, Failed } from '../base/errors.ts'
import { NoServer } from '../clients/zookeeper/session/errors.ts'
import type { World } from '../cluster/context/world.ts'
import { Claimed, NoClaim } from '../cluster/lock/zookeeper/errors.ts'
import { listRuns, runsFolder } from '../engine/runs.ts'
import { closeJournal } from './close-journal.ts'
import { abandonRun } from './resume.ts'

export const processDied = 'its process died, and backups are not resumed'

/** Restarts the services of crashed backups and releases their locks, since nobody resumes a backup. */
export async function abandonCrashedBackups(world: World): Promise<void> {
  const runs = await listRuns(runsFolder(process.env, world.file.cluster.name))
  for (const listed of runs) {
    if (!('state' in listed)) continue
    const { run, folder, state } = listed
    const { plan, status } = state
    if (plan.lock !== 'changing' || plan.onFailure !== 'end' || status.is !== 'running') continue
    try {
      const { outcome } = await abandonRun(world, run, processDied, { quiet: true })
      if (outcome.run === 'failed') throw new Failed(outcome.stop.reason)
    } catch (error) {
      if (error instanceof Claimed) continue // The backup's process is still alive.
      // The backup may have stopped the only ZooKeeper, which a timer on its node will restart.
      if (error instanceof NoServer) continue
      // The lock is gone and the services are running. Close the journal, or every later backup would try this again.
      if (error instanceof NoClaim) await closeJournal(folder, state, processDied)
      else process.emitWarning(`Backup ${run} was interrupted and can't be cleaned up: ${because(error)}`)
    }
  }
}
