// Checks that no run is changing the cluster at the moment.
import { Busy, Claimed } from './errors.ts'
import type { LockState } from './lock-state.ts'

/**
 * Reads twice before concluding that a run has no process, because the lock and its holder are not read atomically.
 * @throws ClusterBusyError while a run is active, ClusterLockedError if the lock says `running` but its process has
 * died
 */
export async function throwIfBusy(look: () => Promise<LockState>): Promise<void> {
  let undriven: number | undefined
  for (;;) {
    const { claim, holder } = await look()
    if (claim?.node.state !== 'running') return
    if (holder) throw new Busy(claim.node)
    if (claim.node.token === undriven) throw new Claimed(claim.node, undefined, besideDead)
    undriven = claim.node.token
  }
}

const besideDead = 'Its process has died, but its last step may still be running on a node.'
