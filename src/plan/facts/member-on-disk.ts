// The state of each ZooKeeper member as read from its disk while there is no quorum.
import type { NodeName } from '../types.ts'
import { compareNames } from './ranks.ts'

export type MemberOnDisk =
  | {
      readonly name: NodeName
      /** The last epoch that the member took part in (currentEpoch). */
      readonly epoch: number
      /** The zxid of the last complete record in the member's logs, or of its newest snapshot. */
      readonly lastZxid: bigint
    }
  | { readonly name: NodeName; readonly why: string }

export type ReadableMember = Extract<MemberOnDisk, { epoch: number }>

export const isReadableMember = (member: MemberOnDisk): member is ReadableMember => 'lastZxid' in member

/**
 * Sorts like a ZooKeeper election (FastLeaderElection.totalOrderPredicate): by epoch, then by zxid. The order of ties
 * doesn't matter here, so they go by name.
 */
export function compareForElection(a: MemberOnDisk, b: MemberOnDisk): number {
  if (!isReadableMember(a) || !isReadableMember(b))
    return Number(isReadableMember(b)) - Number(isReadableMember(a)) || compareNames(a.name, b.name)
  return b.epoch - a.epoch || compareZxids(b.lastZxid, a.lastZxid) || compareNames(a.name, b.name)
}

function compareZxids(a: bigint, b: bigint): number {
  if (a === b) return 0
  return a > b ? 1 : -1
}
