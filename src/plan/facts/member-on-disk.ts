// What the masters' disks say about ZooKeeper while it has no quorum.
import type { NodeName } from '../types.ts'
import { compareNames } from './ranks.ts'

export type MemberOnDisk =
  | {
      readonly name: NodeName
      /** The epoch that it was last part of (currentEpoch). */
      readonly epoch: number
      /** Of the last complete record in its logs, or of its newest snapshot. */
      readonly lastZxid: bigint
    }
  | { readonly name: NodeName; readonly why: string }

export type ReadableMember = Extract<MemberOnDisk, { epoch: number }>

export const isReadable = (member: MemberOnDisk): member is ReadableMember => 'lastZxid' in member

/**
 * As ZooKeeper elects (FastLeaderElection.totalOrderPredicate): by epoch, then by zxid. Any order
 * of ties will do here, so by name.
 */
export function compareForElection(a: MemberOnDisk, b: MemberOnDisk): number {
  if (!isReadable(a) || !isReadable(b))
    return Number(isReadable(b)) - Number(isReadable(a)) || compareNames(a.name, b.name)
  return b.epoch - a.epoch || compareZxids(b.lastZxid, a.lastZxid) || compareNames(a.name, b.name)
}

function compareZxids(a: bigint, b: bigint): number {
  if (a === b) return 0
  return a > b ? 1 : -1
}
