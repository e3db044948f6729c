// The state of each ZooKeeper member as read from its disk while there is no quorum.
import type { NodeName } from '../types.ts'
import { compareNamesNaturally } from './ranks.ts'

export type MemberZxidOnDisk =
  | {
      readonly name: NodeName
      /** The last epoch that the member took part in (currentEpoch). */
      readonly epoch: number
      /** The zxid of the last complete record in the member's logs, or of its newest snapshot. */
      readonly lastZxid: bigint
    }
  | { readonly name: NodeName; readonly why: string }

export type MemberWithReadableDisk = Extract<MemberZxidOnDisk, { epoch: number }>

export const hasReadableMemberDisk = (memberOnDisk: MemberZxidOnDisk): memberOnDisk is MemberWithReadableDisk =>
  'lastZxid' in memberOnDisk

/**
 * Sorts like a ZooKeeper election (FastLeaderElection.totalOrderPredicate): by epoch, then by zxid. The order of ties
 * doesn't matter here, so they go by name.
 */
export function compareForElection(a: MemberZxidOnDisk, b: MemberZxidOnDisk): number {
  if (!hasReadableMemberDisk(a) || !hasReadableMemberDisk(b))
    return Number(hasReadableMemberDisk(b)) - Number(hasReadableMemberDisk(a)) || compareNamesNaturally(a.name, b.name)
  return b.epoch - a.epoch || compareZxids(b.lastZxid, a.lastZxid) || compareNamesNaturally(a.name, b.name)
}

function compareZxids(a: bigint, b: bigint): number {
  if (a === b) return 0
  return a > b ? 1 : -1
}
