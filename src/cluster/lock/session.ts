// The ZooKeeper session that keeps a run's lock.

import { chmod, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { z } from 'zod'
import { Failed, refused } from '../../base/errors.ts'
import { waitingFor } from '../../base/text/waiting.ts'
import { whoami } from '../../cli/whoami.ts'
import { bootClock } from '../../clients/zookeeper/session/clock.ts'
import { NoClusterId, readClusterId } from '../../clients/zookeeper/session/cluster-id.ts'
import { ConnectionLost, NoServer, SessionExpired } from '../../clients/zookeeper/session/errors.ts'
import { openSession, reopenSession, type Session } from '../../clients/zookeeper/session/session.ts'
import { seconds } from '../config/time-limits.ts'
import { idInZookeeper } from '../context/kind.ts'
import type { World } from '../context/world.ts'
import { provesDown } from '../discovery/outage.ts'
import { serverState } from '../discovery/zookeeper-server.ts'
import { openUnlessCutOff } from '../discovery/zookeeper-session.ts'
import { refuseIfLockedOnDisks } from './disks/claim.ts'
import { lookAtDisks } from './disks/look.ts'
import { heldOn, isDriven } from './disks/majority.ts'
import { throwIfBusy } from './zookeeper/busy.ts'
import { Busy, Claimed } from './zookeeper/errors.ts'
import { type LockState, peekLockState } from './zookeeper/lock-state.ts'

/**
 * @param folder where to save the session's credentials for a resume
 * @throws DcosctlError REFUSED if ZooKeeper has a different /cluster-id; NoServer if no server answers
 */
export async function openLockSession(world: World, folder: string | undefined): Promise<Session> {
  const session = await newSession(world)
  try {
    return await checkedSession(world, session, folder)
  } catch (error) {
    await session.close()
    throw error
  }
}

/** Continues the session of a run on this workstation, if it is still alive. */
export async function reopenLockSession(world: World, folder: string): Promise<Session> {
  const kept = await readKept(folder)
  const session = await openUnlessCutOff(world, options =>
    kept ? reopenSession({ ...options, resume: kept }) : openSession(options),
  )
  try {
    return await checkedSession(world, session, folder)
  } catch (error) {
    // Detach instead of closing: the session may belong to a process that is still running.
    session.detach()
    throw error
  }
}

export const claimOptions = (session: Session, run: string) => ({
  session,
  clock: bootClock,
  run,
  who: whoami(),
  now: () => new Date(),
})

/** Returns how long to wait for the session of a dead process to expire. */
export const oldSessionTimeoutSeconds = ({ file }: World): number => seconds(file.zookeeper.sessionTimeout) * 1.5

/**
 * A missing /cluster-id counts as down, because a ZooKeeper that lost its data has none. The masters' own ids were
 * checked at login.
 */
export const isDown = (error: unknown): boolean =>
  [NoServer, ConnectionLost, SessionExpired, NoClusterId].some(kind => error instanceof kind)

/** Read-only. @throws Busy while a run changes the cluster, Claimed if its process has died */
export async function refuseWhileBusy(world: World): Promise<void> {
  const driven = heldOn(await lookAtDisks(world)).find(claim => claim.node.kind === 'changing' && isDriven(claim))
  if (driven) throw new Busy({ ...driven.node, state: 'running' })
  // Ignore a ZooKeeper without a quorum: backups then read the disks, whose lock was checked above.
  await withSession(world, session => throwIfBusy(() => peekLockState(session))).catch(ignoreDown)
}

function ignoreDown(error: unknown): undefined {
  if (![NoServer, ConnectionLost, SessionExpired].some(kind => error instanceof kind)) throw error
}

/**
 * Call this before discovery, which would fail while another run has a master down, and before asking the operator to
 * confirm a plan. Read-only. While ZooKeeper is down, only the disks are checked.
 * @throws ClusterLockedError if a run that changes the cluster is active or paused
 */
export async function refuseWhileLocked(world: World): Promise<void> {
  await refuseIfLockedOnDisks(world)
  const { claim, holder } = (await readLock(world).catch(ignoreDown)) ?? {}
  if (claim || holder) throw new Claimed(claim?.node, holder?.node)
}

/** Returns the state of the lock in ZooKeeper. */
export const readLock = (world: World): Promise<LockState> => withSession(world, peekLockState)

/**
 * Reads the lock from the first server that reports that it is serving, without waiting for an election or a frozen
 * server.
 * @throws OperationError if no server is serving
 */
export async function readLockAtOnce(world: World): Promise<LockState> {
  const { masters } = world.file
  const serving = await Promise.any(masters.map(master => serverState(world, master.name).then(() => [master]))).catch(
    ({ errors }: AggregateError) => {
      if (errors.every(provesDown)) throw new Failed('ZooKeeper has no quorum')
      return masters
    },
  )
  return readLock({ ...world, file: { ...world.file, masters: serving } })
}

const newSession = async (world: World): Promise<Session> =>
  waitingFor('a session in', 'ZooKeeper', openUnlessCutOff(world, openSession))

async function withSession<T>(world: World, question: (session: Session) => Promise<T>): Promise<T> {
  const session = await newSession(world)
  try {
    return await question(session)
  } finally {
    await session.close()
  }
}

async function checkedSession(world: World, session: Session, folder: string | undefined): Promise<Session> {
  const wanted = idInZookeeper(world)
  const id = wanted && (await readClusterId(session))
  if (id !== wanted) {
    throw refused(
      `This is the wrong cluster: ZooKeeper's cluster id is ${id}, and the cluster file says ${world.file.cluster.id}.`,
      'check cluster.id in the cluster file',
    )
  }
  if (folder !== undefined) await keep(folder, session)
  return session
}

const kept = z.strictObject({ id: z.string(), password: z.string(), lastZxid: z.string() })
const fileOf = (folder: string): string => join(folder, 'session.json')

/** The file is private, because anybody with the session's password could act as this run. */
async function keep(folder: string, { credentials }: Session): Promise<void> {
  await writeFile(fileOf(folder), JSON.stringify(credentials), { mode: 0o600 })
  await chmod(fileOf(folder), 0o600)
}

/** Without usable credentials, a resume waits until the old session has expired. */
async function readKept(folder: string): Promise<Session['credentials'] | undefined> {
  try {
    return kept.parse(JSON.parse(await readFile(fileOf(folder), 'utf8')))
  } catch {
    return undefined
  }
}
