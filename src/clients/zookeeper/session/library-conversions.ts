// Converts requests and answers for node-zookeeper-client.
import { ACL, type Stat as ClientStat, type Op } from 'node-zookeeper-client'

export interface ZnodeStat {
  readonly version: number
  readonly czxid: bigint
  /** The owning session's id as 16 hex digits, or undefined for a persistent znode. */
  readonly ephemeralOwner: string | undefined
}

/** CreateMode flags of the protocol. */
const modes = { persistent: 0, ephemeral: 1 } as const
export type CreateMode = keyof typeof modes
export const getCreateModeFlag = (mode: CreateMode): number => modes[mode]

export const anyVersion = -1

/** One of several changes that succeed or fail together. */
export type MultiOp =
  | { readonly create: string; readonly data: Buffer; readonly mode: CreateMode }
  | { readonly set: string; readonly data: Buffer; readonly version: number }
  | { readonly remove: string; readonly version: number }
  | { readonly check: string; readonly version: number }

export function getMultiOpPath(change: MultiOp): string {
  if ('create' in change) return change.create
  if ('set' in change) return change.set
  return 'remove' in change ? change.remove : change.check
}

export const worldAnyoneAcl = ACL.OPEN_ACL_UNSAFE

/** Converts a change to the library's format. The type numbers are from apache/zookeeper `ZooDefs.OpCode`. */
export function toNodeZookeeperClientOp(change: MultiOp): Op {
  if ('create' in change)
    return {
      type: 1,
      path: change.create,
      data: change.data,
      acls: worldAnyoneAcl,
      mode: getCreateModeFlag(change.mode),
    }
  if ('set' in change) return { type: 5, path: change.set, data: change.data, version: change.version }
  if ('remove' in change) return { type: 2, path: change.remove, version: change.version }
  return { type: 13, path: change.check, version: change.version }
}

export function toZnodeStat({ version, czxid, ephemeralOwner }: ClientStat): ZnodeStat {
  const ownerHex = ephemeralOwner.toString('hex')
  return { version, czxid: czxid.readBigUInt64BE(), ephemeralOwner: /^0+$/.test(ownerHex) ? undefined : ownerHex }
}
