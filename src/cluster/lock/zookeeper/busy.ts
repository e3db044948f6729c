// Checks that no run is changing the cluster at the moment.
import { ClusterBusyError, ClusterLockedError } from './errors.ts'
import type { LockState } from './lock-state.ts'

/**
 * Throws if a run is changing the cluster. Reads twice before concluding that a run has no process, because the lock
 * and its holder are not read atomically.
 * @throws ClusterBusyError while a run is active, ClusterLockedError if the lock says `running` but its process has
 * died
 */
export async function assertNoActiveRun(fetchLockState: () => Promise<LockState>): Promise<void> {
  let tokenSeenWithNoHolder: number | undefined
  for (;;) {
    const { lock, holder } = await fetchLockState()
    if (lock?.node.state !== 'running') return
    if (holder) throw new ClusterBusyError(lock.node)
    if (lock.node.token === tokenSeenWithNoHolder) throw new ClusterLockedError(lock.node, undefined, deadProcessNote)
    tokenSeenWithNoHolder = lock.node.token
  }
}

const deadProcessNote = 'Its process has died, but its last step may still be running on a node.'
