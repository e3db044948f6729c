// The ZooKeeper session that keeps a run's lock.

import { chmod, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import { ignoreMissing, OperationError, refusedError } from '../../base/errors.ts'
import { PortClosedError } from '../../clients/ssh/errors.ts'
import { bootTimeClock } from '../../clients/zookeeper/session/clock.ts'
import { NoClusterIdError, readClusterId } from '../../clients/zookeeper/session/cluster-id.ts'
import {
  isAccessDenied,
  NoZookeeperServerError,
  SessionExpiredError,
  ZooKeeperError,
  ZookeeperConnectionLostError,
  ZookeeperTlsError,
} from '../../clients/zookeeper/session/errors.ts'
import {
  openZookeeperSession,
  resumeOrOpenSession,
  type ZookeeperSession,
} from '../../clients/zookeeper/session/session.ts'
import { isRestoreRunbook } from '../../plan/runbooks.ts'
import { durationToSeconds } from '../config/time-limits.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { getExpectedClusterId } from '../context/kind.ts'
import { recoverSuggestion } from '../dcos/recovery-hold.ts'
import { provesServiceDown } from '../discovery/outage.ts'
import { probeQuorumAndReadOnlyMode } from '../discovery/zookeeper/zookeeper-on-disk.ts'
import { fetchZookeeperState } from '../discovery/zookeeper/zookeeper-server.ts'
import {
  acquireSession,
  openSessionOrReportTunnelFailure,
  withQuickSession,
  withZookeeperSession,
} from '../discovery/zookeeper/zookeeper-session.ts'
import { ZookeeperHangsUpError } from '../discovery/zookeeper/zookeeper-socket.ts'
import { readDiskLocks } from './disks/disk-access.ts'
import { refuseIfLockedOnDisks } from './disks/disk-lock.ts'
import { isDiskLockActive, listConfirmedDiskLocks } from './disks/majority.ts'
import { isSameProcessAlive, readProcessStart } from './process-alive.ts'
import { whoami } from './whoami.ts'
import { assertNoActiveRun } from './zookeeper/busy.ts'
import { ClusterBusyError, ClusterLockedError } from './zookeeper/errors.ts'
import { type LockState, readLockStateWithoutSync } from './zookeeper/lock-state.ts'

/**
 * Opens a ZooKeeper session for a lock, and verifies the cluster's id.
 * @param runFolder where to save the session's credentials for a resume
 * @throws DcosctlError REFUSED if ZooKeeper has a different /cluster-id; NoZookeeperServerError if no server answers
 */
export async function openLockSession(ctx: ClusterContext, runFolder: string | undefined): Promise<ZookeeperSession> {
  const session = await acquireSession(ctx)
  try {
    return await verifySessionCluster(ctx, session, runFolder)
  } catch (error) {
    await session.close()
    throw error
  }
}

/** Continues the session that a dead process of this workstation has left, or else opens a new one. */
export async function reopenLockSession(ctx: ClusterContext, runFolder: string): Promise<ZookeeperSession> {
  const savedCredentials = await readSavedCredentials(runFolder)
  const owner = savedCredentials?.owner
  // ZooKeeper moves a session to whoever connects with its password, so a running process would lose its lock.
  if (owner && owner.pid !== process.pid && isSameProcessAlive(owner)) return openLockSession(ctx, undefined)
  const session = await openSessionOrReportTunnelFailure(ctx, options =>
    savedCredentials ? resumeOrOpenSession({ ...options, resume: savedCredentials }) : openZookeeperSession(options),
  )
  try {
    return await verifySessionCluster(ctx, session, runFolder)
  } catch (error) {
    // Detach instead of closing: the session may belong to a process that is still running.
    session.detach()
    throw error
  }
}

export const buildLockOptions = (session: ZookeeperSession, runId: string) => ({
  session,
  clock: bootTimeClock,
  run: runId,
  who: whoami(),
  now: () => new Date(),
})

/** Returns how long to wait for the session of a dead process to expire. */
export const getSessionExpiryWaitSeconds = ({ file }: ClusterContext): number =>
  durationToSeconds(file.zookeeper.sessionTimeout) * 1.5

/**
 * Returns true if the error means that ZooKeeper is down. A missing /cluster-id counts, because a ZooKeeper that lost
 * its data has none. The masters' own ids were checked at login.
 */
export const isZookeeperDownError = (error: unknown): boolean =>
  [NoZookeeperServerError, ZookeeperConnectionLostError, SessionExpiredError, NoClusterIdError].some(
    errorClass => error instanceof errorClass,
  )

/** True if a server is up and has said no, with whatever code. */
export const isZookeeperRefusal = (error: unknown): error is ZooKeeperError =>
  error instanceof ZooKeeperError && !isZookeeperDownError(error)

/**
 * True if ZooKeeper is not running on most masters. Some runs then do not wait for a session, as others do to sit
 * out an election.
 */
export async function isZookeeperStoppedOnMajority(ctx: ClusterContext): Promise<boolean> {
  const stateProbes = await Promise.allSettled(ctx.file.masters.map(({ name }) => fetchZookeeperState(ctx, name)))
  const stopped = stateProbes.filter(result => result.status === 'rejected' && result.reason instanceof PortClosedError)
  return stopped.length > stateProbes.length / 2
}

/**
 * Refuses while a run is changing the cluster; a paused run is fine. Read-only.
 * @throws ClusterBusyError while a run changes the cluster, ClusterLockedError if its process has died
 */
export async function refuseWhileRunIsActive(ctx: ClusterContext): Promise<void> {
  const isDownForLong = probeQuorumAndReadOnlyMode(ctx).then(
    ({ quorum, isReadOnly }) => isReadOnly || (quorum === 'none' && isZookeeperStoppedOnMajority(ctx)),
  )
  const diskStates = await readDiskLocks(ctx)
  const activeDiskLock = listConfirmedDiskLocks(diskStates).find(
    // A restore of a path may have a read lock here, see visible-on-disks.ts.
    lock => (lock.record.kind === 'changing' || isRestoreRunbook(lock.record.runbook)) && isDiskLockActive(lock),
  )
  if (activeDiskLock) throw new ClusterBusyError({ ...activeDiskLock.record, state: 'running' })
  // Ignore a ZooKeeper without a quorum, or one that refuses us: backups then use the lock that was checked above.
  const idlePromise = withZookeeperSession(ctx, session => assertNoActiveRun(() => readLockStateWithoutSync(session)), {
    // Without disks, whatever follows needs a quorum and waits for it, so the wait would be doubled.
    triesEachServerOnce: diskStates.masters === 0 || isDownForLong,
  })
  await ignoreMissing(idlePromise, isAccessDenied).catch(ignoreDown)
}

/**
 * Refuses while a run is changing the cluster, as far as ZooKeeper tells at once. Call this with the lock on the disks.
 * @throws ClusterBusyError, ClusterLockedError
 */
export async function refuseIfRunIsActiveInZookeeper(ctx: ClusterContext): Promise<void> {
  const idlePromise = withQuickSession(ctx, async session => {
    // A sync is a write, and may be refused like the lock. The reads must succeed.
    await ignoreMissing(session.sync(), error => isZookeeperRefusal(error) && !isAccessDenied(error))
    await assertNoActiveRun(() => readLockStateWithoutSync(session))
  })
  await ignoreMissing(idlePromise, isAccessDenied).catch(ignoreDown)
}

/**
 * True if a run that stops ZooKeeper can go on with the lock on the disks alone. It can't if TLS is refused, because its
 * gates could not ask the servers.
 */
export const isLoginOrAclRefusal = (error: unknown): boolean =>
  isAccessDenied(error) && !(error instanceof ZookeeperTlsError)

function ignoreDown(error: unknown): undefined {
  if (![NoZookeeperServerError, ZookeeperConnectionLostError, SessionExpiredError].some(kind => error instanceof kind))
    throw error
}

/**
 * Refuses if another run holds the lock. Call this before discovery, which would fail while that run has a master down,
 * and before asking the operator to confirm a plan. Read-only. While ZooKeeper is down, only the disks are checked.
 * @throws ClusterLockedError if a run that changes the cluster is active or paused
 */
export async function refuseWhileRunIsActiveOrPaused(ctx: ClusterContext): Promise<void> {
  const [, { quorum }] = await Promise.all([refuseIfLockedOnDisks(ctx), probeQuorumAndReadOnlyMode(ctx)])
  if (quorum === 'none' && (await isZookeeperStoppedOnMajority(ctx))) return
  const { lock, holder } = (await ignoreMissing(readZookeeperLock(ctx), isLoginOrAclRefusal).catch(ignoreDown)) ?? {}
  if (lock || holder) throw new ClusterLockedError(lock?.node, holder?.node)
}

/** Returns the state of the lock in ZooKeeper. */
export const readZookeeperLock = (ctx: ClusterContext): Promise<LockState> =>
  withZookeeperSession(ctx, readLockStateWithoutSync)

/**
 * Reads the lock from the first server that reports that it is serving, without waiting for an election or a frozen
 * server.
 * @throws OperationError if no server is serving
 */
export async function readLockFromFirstServingMember(ctx: ClusterContext): Promise<LockState> {
  const through = await Promise.any(
    ctx.file.masters.map(({ name }) => fetchZookeeperState(ctx, name).then(() => name)),
  ).catch(({ errors }: AggregateError) => {
    if (errors.every(provesServiceDown)) throw new OperationError('ZooKeeper has no quorum')
    // A session would wait in vain.
    if (errors.every(error => error instanceof ZookeeperHangsUpError)) throw errors[0]
    return undefined
  })
  return withZookeeperSession(ctx, readLockStateWithoutSync, { through })
}

async function verifySessionCluster(
  ctx: ClusterContext,
  session: ZookeeperSession,
  runFolder: string | undefined,
): Promise<ZookeeperSession> {
  const expectedId = getExpectedClusterId(ctx)
  const actualClusterId = expectedId && (await readClusterId(session))
  if (actualClusterId !== undefined && actualClusterId !== expectedId && ctx.temporaryClusterIds?.has(actualClusterId))
    throw new NoClusterIdError(`ZooKeeper belongs to the newly installed cluster ${actualClusterId}`)
  if (actualClusterId !== expectedId) {
    throw refusedError(
      `This is the wrong cluster: ZooKeeper's cluster id is ${actualClusterId}, and the cluster file says ${ctx.file.cluster.id}.`,
      'check cluster.id in the cluster file',
      recoverSuggestion,
    )
  }
  if (runFolder !== undefined) await saveCredentials(runFolder, session)
  return session
}

const credentialsSchema = z.object({
  id: z.string(),
  password: z.string(),
  lastZxid: z.string(),
  /** The process that uses the session. Releases before 0.9 did not save it. */
  owner: z.object({ pid: z.int(), start: z.string().exactOptional() }).optional(),
})
const getSessionFile = (runFolder: string): string => join(runFolder, 'session.json')

/**
 * Saves the ZooKeeper session's credentials for a resume. The file is private, because anybody with the session's
 * password could act as this run.
 */
async function saveCredentials(runFolder: string, { credentials: sessionLogin }: ZookeeperSession): Promise<void> {
  const owner = { pid: process.pid, start: readProcessStart(process.pid) }
  await writeFile(getSessionFile(runFolder), JSON.stringify({ ...sessionLogin, owner }), { mode: 0o600 })
  await chmod(getSessionFile(runFolder), 0o600)
}

/**
 * Returns the saved credentials of the run's ZooKeeper session. If there are no usable ones, a resume waits until the
 * old session has expired.
 */
async function readSavedCredentials(runFolder: string): Promise<z.output<typeof credentialsSchema> | undefined> {
  try {
    return credentialsSchema.parse(JSON.parse(await readFile(getSessionFile(runFolder), 'utf8')))
  } catch {
    return undefined
  }
}
