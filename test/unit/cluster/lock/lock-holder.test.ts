// What `status` and a refusal say of a restore, whose lock in ZooKeeper is out of reach or out of date.
// @module-tag slow
import { expect, onTestFinished, test } from 'vitest'
import { errorMessage } from '../../../../src/base/errors.ts'
import { acquireDiskLock, refuseIfLockedOnDisks } from '../../../../src/cluster/lock/disks/disk-lock.ts'
import { describeLockHolder, findLockHolder } from '../../../../src/cluster/lock/lock-holder.ts'
import { whoami } from '../../../../src/cluster/lock/whoami.ts'
import { ClusterBusyError } from '../../../../src/cluster/lock/zookeeper/errors.ts'
import type { LockState } from '../../../../src/cluster/lock/zookeeper/lock-state.ts'
import { fakeContext } from '../../../utils/fake-world.ts'
import { mastersOnDisk } from './disks/masters-on-disk.ts'

/** Process ids end well below. */
const killed = { ...whoami(), pid: 2 ** 30 }
const since = '2026-11-20T02:00:00.000Z'

async function restoreBy(who = whoami()) {
  const masters = mastersOnDisk()
  const record = { format: 1, cluster: 'c-1', run: 'r1', runbook: 'restore', who, since, token: 1 } as const
  const lock = await acquireDiskLock(masters.ctx, { ...record, kind: 'changing', now: () => new Date(since) })
  onTestFinished(() => {
    masters.down.clear()
    return lock.release()
  })
  const claim = { node: { ...record, state: 'running' }, version: 1 } as const
  const holder = { node: record, stat: { version: 0, czxid: 1n, ephemeralOwner: '0000000000000001' } }
  async function status(inZookeeper?: LockState) {
    const readZookeeper = async () => inZookeeper ?? Promise.reject(new Error('it is stopped'))
    const found = await findLockHolder({ ...fakeContext().ctx, ...masters.ctx }, readZookeeper)
    return found && describeLockHolder(found)
  }
  const refusal = () => refuseIfLockedOnDisks(masters.ctx).catch(errorMessage)
  return { masters, lock, claim, holder, status, refusal }
}

test('a run whose process was killed is not said to run', async () => {
  const { claim, status, refusal } = await restoreBy(killed)

  expect(await status()).toContain('r1 is interrupted, no process is working on it')
  expect(await refusal()).toContain('is interrupted; no process is working on it now')
  expect(new ClusterBusyError(claim.node).message).toContain('is interrupted')
})

test('a run that paused while ZooKeeper was stopped is paused, whatever ZooKeeper says once it is back', async () => {
  const { lock, claim, holder, status } = await restoreBy()
  await lock.leave()

  expect(await status({ lock: claim, holder })).toContain('r1 is paused, no process is working on it')
})

test('a run that paused while a master was down is paused, whatever that master says once it is back', async () => {
  const { masters, lock, status, refusal } = await restoreBy()
  masters.down.add('m1')
  await lock.leave()
  masters.down.clear()

  expect(await status()).toContain('r1 is paused, no process is working on it')
  expect(await refusal()).toContain('is paused; no process is working on it now')
})

test('a run that has lost its session by restarting ZooKeeper is still at work', async () => {
  const { claim, status } = await restoreBy()

  expect(await status({ lock: claim, holder: undefined })).toContain('r1 is running, active on')
})
