// Releases stale locks of ended runs and of killed processes on this workstation, unless the operator has to decide.

import { existsSync } from 'node:fs'
import { whoami } from '../cli/whoami.ts'
import type { World } from '../cluster/context/world.ts'
import { resumeDiskClaim } from '../cluster/lock/disks/claim.ts'
import { processAlive } from '../cluster/lock/process-alive.ts'
import { hasEndedOnDisks, releaseWithNewSession } from '../cluster/lock/release.ts'
import { Busy, Claimed } from '../cluster/lock/zookeeper/errors.ts'
import type { ClaimNode } from '../cluster/lock/zookeeper/format.ts'
import { readRun, runFolder, runsFolder } from '../engine/runs.ts'
import { processDied } from './abandon-crashed-backups.ts'
import { abandonRun, releaseUnbegun } from './resume.ts'

/**
 * Runs `work`. If a stale lock blocks it, releases the lock and tries again.
 * @throws the errors of `work`
 */
export async function releasingLeftovers<T>(world: World, work: () => Promise<T>): Promise<T> {
  try {
    return await work()
  } catch (error) {
    const refused = error instanceof Busy || error instanceof Claimed ? error : undefined
    const isDriven = refused instanceof Busy || refused?.holder !== undefined
    if (!refused?.claim || !(await release(world, refused.claim, isDriven))) throw error
    return work()
  }
}

/** Returns false if the process is alive, or if the operator has to decide what happens to the run. */
async function release(world: World, claim: ClaimNode, isDriven: boolean): Promise<boolean> {
  const { run, who } = claim
  if (await hasEndedOnDisks(world, run)) return releaseWithNewSession(world, run)
  const me = whoami()
  // Check the pid only if the lock has an active process: after a reboot, another program may have that pid.
  if (who.host !== me.host || (isDriven && processAlive(who.pid))) return false
  const runs = runsFolder(process.env, world.file.cluster.name)
  if (!existsSync(runFolder(runs, run))) return false
  const listed = await readRun(runs, run)
  if ('unreadable' in listed) return false
  try {
    if ('neverBegan' in listed) await releaseUnbegun(world, listed.folder, run)
    else {
      const { plan, status } = listed.state
      if (plan.onFailure === 'pause' && (status.is === 'running' || status.is === 'paused')) return false
      if (plan.lock === 'reading-without-zookeeper') await (await resumeDiskClaim(world, { run, who: me })).release()
      else await abandonRun(world, run, processDied, { quiet: true })
    }
    return true
  } catch (error) {
    if (error instanceof Claimed) return false
    throw error
  }
}
