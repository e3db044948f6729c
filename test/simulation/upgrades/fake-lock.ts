// Stands in for src/cluster/lock/ where runs start and resume, and in `status`. An unfinished run holds the lock, which needs ZooKeeper's quorum.
import { refusedError } from '../../../src/base/errors.ts'
import type { ClusterContext } from '../../../src/cluster/context/cluster-context.ts'
import type { AcquiredLock } from '../../../src/cluster/lock/acquire.ts'
import type { LockHolderInfo } from '../../../src/cluster/lock/lock-holder.ts'
import { findUnfinishedRun } from './journals.ts'
import { sleep } from './virtual-time.ts'

export { noopLock, takeReadLockOnMasterDisks } from '../../../src/cluster/lock/acquire.ts'
export { describeLockHolder, describeLockPurpose } from '../../../src/cluster/lock/lock-holder.ts'
export { readLockFromFirstServingMember } from '../../../src/cluster/lock/session.ts'
export {
  lockZookeeperAndDisks,
  relockZookeeperAndDisks,
} from '../../../src/cluster/lock/zookeeper-and-disks.ts'

export const lockService = { hasQuorum: (): boolean => true, lastToken: 0 }

async function askZookeeper(): Promise<void> {
  await sleep(50)
  if (!lockService.hasQuorum()) throw refusedError('ZooKeeper has no quorum.', 'find out more:  dcosctl status')
}

export async function openLockSession() {
  await askZookeeper()
  return { close: async () => {}, [Symbol.asyncDispose]: async () => {}, detach: () => {} }
}

export const lockForReading = async (): Promise<AcquiredLock> => ({
  handle: { token: ++lockService.lastToken, lossSignal: new AbortController().signal, assertHeld: askZookeeper },
  release: async () => {},
})

export async function lockForChanges({ file }: ClusterContext): Promise<AcquiredLock> {
  const holder = await findUnfinishedRun(file.cluster.name)
  if (holder) throw refusedError(`Run ${holder.run} holds the lock.`, 'continue it:  dcosctl run resume')
  return lockForReading()
}

export async function findLockHolder({ file }: ClusterContext): Promise<LockHolderInfo | undefined> {
  await askZookeeper()
  const holder = await findUnfinishedRun(file.cluster.name)
  const who = holder?.drivers[0]
  if (!holder || !who) return undefined
  const { run, plan } = holder
  const claim = { cluster: file.cluster.id, run, runbook: plan.runbook, who, since: new Date().toISOString() }
  return { ...claim, state: 'paused', driver: undefined, where: 'ZooKeeper' }
}

export const resumeAndAdoptLockFunctions = { resume: { open: openLockSession, take: lockForReading } }
