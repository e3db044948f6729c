// Reads who holds the lock, without changing anything.
import { ifThere } from '../../../base/errors.ts'
import { NoNode } from '../../../clients/zookeeper/session/errors.ts'
import type { Stat } from '../../../clients/zookeeper/session/requests.ts'
import type { Session } from '../../../clients/zookeeper/session/session.ts'
import {
  type ClaimNode,
  type HolderNode,
  paths,
  type ReadingNode,
  readClaim,
  readHolder,
  readReading,
} from './format.ts'

export interface LockState {
  readonly claim: { readonly node: ClaimNode; readonly version: number } | undefined
  readonly holder: { readonly node: HolderNode; readonly stat: Stat } | undefined
}

/**
 * Syncs with the leader first, so the result is up to date.
 * @throws DcosctlError REFUSED if a znode can't be read
 */
export async function readLockState(session: Session): Promise<LockState> {
  await session.sync()
  return peekLockState(session)
}

/** Reads the lock without waiting for a quorum, for `status`. The result may be slightly out of date. */
export async function peekLockState(session: Session): Promise<LockState> {
  const claim = await ifExists(session.get(paths.claim))
  const holder = await ifExists(session.get(paths.holder))
  return {
    claim: claim && { node: readClaim(claim.data), version: claim.stat.version },
    holder: holder && { node: readHolder(holder.data), stat: holder.stat },
  }
}

/**
 * Returns the active read-only runs, after a sync with the leader.
 * @throws DcosctlError REFUSED
 */
export async function readingRuns(session: Session): Promise<readonly ReadingNode[]> {
  await session.sync()
  const names = (await ifExists(session.children(paths.reading))) ?? []
  const nodes = await Promise.all(names.map(name => ifExists(session.get(`${paths.reading}/${name}`))))
  return nodes.flatMap(node => (node ? [readReading(node.data)] : []))
}

export const ifExists = <T>(asked: Promise<T>): Promise<T | undefined> =>
  ifThere(asked, thrown => thrown instanceof NoNode)
