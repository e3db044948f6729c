// The lock in ZooKeeper for runs that change the cluster. Only one racer can win, because a new driver (the process
// that executes the run) raises the token counter in the same multi, at the version that it read. A process remains the
// driver as long as the counter is unchanged.
import { setTimeout as pause } from 'node:timers/promises'
import type { SessionClock } from '../../../clients/zookeeper/session/clock.ts'
import {
  BadVersionError,
  NodeExistsError,
  NoNodeError,
  ZookeeperConnectionLostError,
} from '../../../clients/zookeeper/session/errors.ts'
import { anyVersion, type MultiOp } from '../../../clients/zookeeper/session/library-conversions.ts'
import type { ZookeeperSession } from '../../../clients/zookeeper/session/session.ts'
import { LockLostError } from '../../../engine/errors.ts'
import type { HeldLock } from '../held-lock.ts'
import { isProcessAlive } from '../process-alive.ts'
import { ClusterLockedError, LockNotHeldError, LockUnconfirmedError } from './errors.ts'
import { encodeLockRecord, type LockHolderRecord, type LockOwner, type LockRecord, lockZnodePaths } from './format.ts'
import { keepZookeeperLockAlive } from './keep-alive.ts'
import { type LockState, readLockState } from './lock-state.ts'
import { createLockZnodes, type FencingTokenCounter, incrementFencingToken, readFencingToken } from './token.ts'

export interface ZookeeperLockOptions {
  readonly session: ZookeeperSession
  readonly clock: SessionClock
  readonly run: string
  readonly who: LockOwner
  readonly now: () => Date
}

/**
 * Takes the lock for a new run. Close the session after `leave` or `release`.
 * @throws ClusterLockedError, or DcosctlError REFUSED if an existing lock can't be read
 */
export async function acquireZookeeperLock(
  lockOptions: ZookeeperLockOptions & Pick<LockRecord, 'runbook' | 'cluster' | 'restores'>,
): Promise<HeldLock> {
  await createLockZnodes(lockOptions.session)
  return becomeDriver(lockOptions, ({ lock, holder }) => {
    if (lock || holder) throw new ClusterLockedError(lock?.node, holder?.node)
    const { run, runbook, cluster, restores, who, now } = lockOptions
    return { format: 1, cluster, run, runbook, restores, who, since: now().toISOString(), state: 'running', token: 0 }
  })
}

/**
 * Takes the lock again for a run of this workstation after a pause or a crash: at once if the old session is reused,
 * otherwise once it has expired.
 * @param oldSessionTimeoutMs how long to wait for the old session
 * @throws LockNotHeldError, or ClusterLockedError if another run, workstation or process has it
 */
export async function resumeZookeeperLock(
  lockOptions: ZookeeperLockOptions & { readonly oldSessionTimeoutMs: number },
): Promise<HeldLock> {
  const { session, clock, run, who, oldSessionTimeoutMs } = lockOptions
  const oldSessionDeadlineMs = clock.monotonic() + oldSessionTimeoutMs
  await createLockZnodes(session)
  return becomeDriver(lockOptions, ({ lock, holder }) => {
    if (!lock) throw new LockNotHeldError(run)
    if (lock.node.run !== run) throw new ClusterLockedError(lock.node, holder?.node)
    if (lock.node.who.host !== who.host) {
      throw new ClusterLockedError(lock.node, holder?.node, 'It was started on another host.')
    }
    if (!holder) return lock.node

    const { pid } = holder.node.who
    const isSameSession = holder.stat.ephemeralOwner === session.id
    if (pid !== who.pid && isProcessAlive(pid)) {
      // The session is shared with that process, so closing it would end that process's lock.
      if (isSameSession) session.detach()
      throw new ClusterLockedError(lock.node, holder.node, `Process ${pid} on this host is still working on it.`)
    }

    // The holder's process is gone, or is this one. Its znode stays until its session expires.
    if (isSameSession) return lock.node
    if (clock.monotonic() >= oldSessionDeadlineMs) throw new ClusterLockedError(lock.node, holder.node)
    return 'wait'
  })
}

/** Takes over an inactive run of another workstation. @throws LockNotHeldError, ClusterLockedError */
export async function adoptZookeeperLock(lockOptions: ZookeeperLockOptions): Promise<HeldLock> {
  const { session, run: runName } = lockOptions
  await createLockZnodes(session)
  return becomeDriver(lockOptions, ({ lock, holder }) => {
    if (!lock) throw new LockNotHeldError(runName)
    if (lock.node.run !== runName) throw new ClusterLockedError(lock.node, holder?.node)
    if (holder && holder.stat.ephemeralOwner !== session.id) {
      throw new ClusterLockedError(
        lock.node,
        holder.node,
        'Its process was active a moment ago; if it has died since, repeat this command in a minute.',
      )
    }
    return lock.node
  })
}

/** The delay between attempts while an old session expires. */
const retryIntervalMs = 100

/** Makes this process the holder of the lock that `decideLockRecord` returns. Retries if another process was faster. */
async function becomeDriver(
  options: ZookeeperLockOptions,
  decideLockRecord: (lockState: LockState) => LockRecord | 'wait',
): Promise<HeldLock> {
  const { session } = options
  for (;;) {
    const tokenCounter = await readFencingToken(session)
    const lockState = await readLockState(session)
    const decision = decideLockRecord(lockState)
    if (decision === 'wait') {
      await pause(retryIntervalMs)
      continue
    }

    const lockRecord: LockRecord = { ...decision, who: options.who, state: 'running', token: tokenCounter.token + 1 }
    try {
      return createHeldLock(
        options,
        lockRecord,
        await incrementFencingToken(session, tokenCounter, buildDriverChanges(options, lockRecord, lockState)),
      )
    } catch (error) {
      if (await isOurs(options, lockRecord, error)) {
        return createHeldLock(options, lockRecord, { token: tokenCounter.token + 1, version: tokenCounter.version + 1 })
      }
    }
  }
}

function ignoreConnectionLost(error: unknown): undefined {
  if (!(error instanceof ZookeeperConnectionLostError)) throw error
}

function buildDriverChanges(
  { run, who, now: getNow }: ZookeeperLockOptions,
  lockRecord: LockRecord,
  { lock: storedLock, holder }: LockState,
): readonly MultiOp[] {
  const holderRecord: LockHolderRecord = { format: 1, run, who, since: getNow().toISOString(), token: lockRecord.token }
  return [
    storedLock
      ? { set: lockZnodePaths.lock, data: encodeLockRecord(lockRecord), version: storedLock.version }
      : { create: lockZnodePaths.lock, data: encodeLockRecord(lockRecord), mode: 'persistent' },
    ...(holder ? [{ remove: lockZnodePaths.holder, version: holder.stat.version }] : []),
    { create: lockZnodePaths.holder, data: encodeLockRecord(holderRecord), mode: 'ephemeral' },
  ]
}

/** Returns true if the write succeeded despite the error, because only the reply was lost. False means try again. */
async function isOurs({ session, run }: ZookeeperLockOptions, ourLock: LockRecord, error: unknown): Promise<boolean> {
  const hasLostRace =
    error instanceof BadVersionError || error instanceof NodeExistsError || error instanceof NoNodeError
  if (hasLostRace) return false
  const mayHaveSucceeded = error instanceof ZookeeperConnectionLostError && error.wasRequestSent
  if (!mayHaveSucceeded) throw error

  const { lock: storedLock, holder } = await readLockState(session).catch((lockReadError: unknown) => {
    throw new LockUnconfirmedError(run, lockReadError)
  })
  return storedLock?.node.token === ourLock.token && holder?.stat.ephemeralOwner === session.id
}

function createHeldLock(
  { session, clock, run }: ZookeeperLockOptions,
  lockRecord: LockRecord,
  { token, version: counterVersion }: FencingTokenCounter,
): HeldLock {
  const tokenVersionCheck: MultiOp = { check: lockZnodePaths.token, version: counterVersion }
  const ownershipChecks: readonly MultiOp[] = [
    tokenVersionCheck,
    { check: lockZnodePaths.lock, version: anyVersion },
    { check: lockZnodePaths.holder, version: anyVersion },
  ]
  const { lockHandle, stopKeepAlive } = keepZookeeperLockAlive({ session, clock, runId: run, token, ownershipChecks })

  /** Applies the changes only if we are still the driver. Safe to repeat after a lost connection. */
  const applyOps = async (zkMultiOps: readonly MultiOp[], isDone: (lockState: LockState) => boolean): Promise<void> => {
    for (;;) {
      try {
        return await session.multi([tokenVersionCheck, ...zkMultiOps])
      } catch (error) {
        if (lockHandle.lossSignal.aborted) throw lockHandle.lossSignal.reason
        if (!(error instanceof ZookeeperConnectionLostError)) throw explainFailedWrite(error, run)
      }

      // The connection was lost, perhaps only after the server had applied the changes.
      const lockState = await readLockState(session).catch(ignoreConnectionLost)
      if (lockState && isDone(lockState)) return
    }
  }

  const toSetOp = (newLockRecord: LockRecord): MultiOp => ({
    set: lockZnodePaths.lock,
    data: encodeLockRecord(newLockRecord),
    version: anyVersion,
  })
  const holderRemoval: MultiOp = { remove: lockZnodePaths.holder, version: anyVersion }

  return {
    hold: lockHandle,
    async leave() {
      const paused: LockRecord = { ...lockRecord, state: 'paused' }
      await applyOps([toSetOp(paused), holderRemoval], ({ lock, holder }) => lock?.node.state === 'paused' && !holder)
      stopKeepAlive()
    },
    async release() {
      await applyOps(
        [{ remove: lockZnodePaths.lock, version: anyVersion }, holderRemoval],
        ({ lock }) => lock === undefined || lock.node.token !== token,
      )
      stopKeepAlive()
    },
  }
}

/** A changed token counter or a missing znode means that the lock is lost. Any other error is returned as it is. */
function explainFailedWrite(error: unknown, run: string): unknown {
  if (error instanceof BadVersionError) return new LockLostError('another process has taken it', run, error)
  if (error instanceof NoNodeError) return new LockLostError('it was removed, or its session ended', run, error)
  return error
}
