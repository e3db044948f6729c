// Constants and types of ZooKeeper's protocol.
// Source: apache/zookeeper `zookeeper.jute`, `ZooDefs.java`.
import type { Acl } from '../../../formats/zookeeper/acl.ts'
import type { JuteReader } from '../../../formats/zookeeper/jute.ts'
import type { FrameWriter } from './frame-writer.ts'

export const opCodes = {
  error: -1,
  create: 1,
  delete: 2,
  exists: 3,
  getData: 4,
  setData: 5,
  getAcl: 6,
  setAcl: 7,
  getChildren: 8,
  sync: 9,
  ping: 11,
  getChildren2: 12,
  check: 13,
  multi: 14,
  create2: 15,
  reconfig: 16,
  removeWatches: 18,
  createContainer: 19,
  createTtl: 21,
  multiRead: 22,
  auth: 100,
  getAllChildrenNumber: 104,
  addWatch: 106,
  closeSession: -11,
} as const

/** The request ids (xids) that ZooKeeper reserves for special messages. */
export const reservedXids = { watch: -1, ping: -2, auth: -4 } as const

export const readAcl = (reader: JuteReader): readonly Acl[] => reader.acls() ?? []

export function writeAcl(writer: FrameWriter, aclEntries: readonly Acl[]): FrameWriter {
  writer.int(aclEntries.length)
  for (const { perms, scheme, id } of aclEntries) writer.int(perms).string(scheme).string(id)
  return writer
}

/**
 * Returns the first failed operation in a MultiResponse, or undefined if none failed. The other operations have the
 * code 0 or -2.
 */
export function findFirstFailedOpInMulti(
  reader: JuteReader,
): { readonly opIndex: number; readonly errorCode: number } | undefined {
  for (let opIndex = 0; ; opIndex++) {
    const opCode = reader.int()
    const isEndOfMulti = reader.boolean()
    const error = reader.int()
    if (isEndOfMulti || opCode !== -1) return undefined
    const opErrorCode = reader.int()
    if (opErrorCode !== 0 && opErrorCode !== runtimeInconsistency) return { opIndex, errorCode: opErrorCode || error }
  }
}

const runtimeInconsistency = -2
