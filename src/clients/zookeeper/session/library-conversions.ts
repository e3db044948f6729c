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
export const getCreateModeFlag = (createMode: CreateMode): number => modes[createMode]

export const anyVersion = -1

/** One of several changes that succeed or fail together. */
export type MultiOp =
  | { readonly create: string; readonly data: Buffer; readonly mode: CreateMode }
  | { readonly set: string; readonly data: Buffer; readonly version: number }
  | { readonly remove: string; readonly version: number }
  | { readonly check: string; readonly version: number }

export function getMultiOpPath(multiOp: MultiOp): string {
  if ('create' in multiOp) return multiOp.create
  if ('set' in multiOp) return multiOp.set
  return 'remove' in multiOp ? multiOp.remove : multiOp.check
}

export const worldAnyoneAcl = ACL.OPEN_ACL_UNSAFE

/** Converts a change to the library's format. The type numbers are from apache/zookeeper `ZooDefs.OpCode`. */
export function toNodeZookeeperClientOp(multiOp: MultiOp): Op {
  if ('create' in multiOp)
    return {
      type: 1,
      path: multiOp.create,
      data: multiOp.data,
      acls: worldAnyoneAcl,
      mode: getCreateModeFlag(multiOp.mode),
    }
  if ('set' in multiOp) return { type: 5, path: multiOp.set, data: multiOp.data, version: multiOp.version }
  if ('remove' in multiOp) return { type: 2, path: multiOp.remove, version: multiOp.version }
  return { type: 13, path: multiOp.check, version: multiOp.version }
}

export function toZnodeStat({ version, czxid, ephemeralOwner }: ClientStat): ZnodeStat {
  const sessionHex = ephemeralOwner.toString('hex')
  return { version, czxid: czxid.readBigUInt64BE(), ephemeralOwner: /^0+$/.test(sessionHex) ? undefined : sessionHex }
}
