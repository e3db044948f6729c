// Encodes changes as operations of ZooKeeper multi requests, and groups them into batches.

import type { FrameWriter } from '../../../clients/zookeeper/batch/frame-writer.ts'
import { opCodes, writeAcl } from '../../../clients/zookeeper/batch/protocol.ts'
import { type Acl, OPEN_ACL } from '../../../formats/zookeeper/acl.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { type DesiredData, readDesiredData } from './desired-data.ts'
import type { DesiredZnode } from './desired-subtree.ts'

/** Container znodes exist since apache/zookeeper 3.5.1. Version 3.4 closes the connection if you create one. */
export function supportsContainerZnodes(zookeeperVersion: string | undefined): boolean {
  const [, major = 0, minor = 0] = (/^(\d+)\.(\d+)/.exec(zookeeperVersion ?? '') ?? []).map(Number)
  return major > 3 || (major === 3 && minor >= 5)
}

export type ZnodeChange =
  | { readonly kind: 'create'; readonly znode: DesiredZnode; readonly acl: readonly Acl[] }
  | { readonly kind: 'set'; readonly path: ByteString; readonly data: DesiredData; readonly version: number }
  | { readonly kind: 'remove'; readonly path: ByteString; readonly version: number }
  /** Creates and removes a child, which raises the parent's sequence number. */
  | { readonly kind: 'count'; readonly parent: ByteString }
  | { readonly kind: 'check'; readonly path: ByteString; readonly version: number }

export const getZnodeChangePath = (change: ZnodeChange): ByteString =>
  change.kind === 'create' ? change.znode.path : change.kind === 'count' ? change.parent : change.path

/**
 * The name of the temporary child znode that raises its parent's sequence number. Clients never see it: it is created
 * and removed in one transaction.
 */
const tempChildName = 'dcosctl-counts'

/** The request that creates each kind of znode, and its flag (apache/zookeeper CreateMode.java). */
export const createModes = {
  persistent: { opCode: opCodes.create, flag: 0 },
  container: { opCode: opCodes.createContainer, flag: 4 },
  ttl: { opCode: opCodes.createTtl, flag: 5 },
} as const

export const countMultiOps = ({ kind }: ZnodeChange): number => (kind === 'count' ? 2 : 1)

export function encodeZnodeChangeAsMultiOp(writer: FrameWriter, change: ZnodeChange): void {
  switch (change.kind) {
    case 'create': {
      const { path, data, kind: znodeKind, ttlMs = 0n } = change.znode
      const { opCode, flag } = createModes[znodeKind]
      writeMultiHeader(writer, opCode)
      writer.string(path).buffer(readDesiredData(data))
      writeAcl(writer, change.acl)
      writer.int(flag)
      if (znodeKind === 'ttl') writer.long(ttlMs)
      return
    }
    case 'set':
      writeMultiHeader(writer, opCodes.setData)
      writer.string(change.path).buffer(readDesiredData(change.data)).int(change.version)
      return
    case 'remove':
      writeMultiHeader(writer, opCodes.delete)
      writer.string(change.path).int(change.version)
      return
    case 'check':
      writeMultiHeader(writer, opCodes.check)
      writer.string(change.path).int(change.version)
      return
    case 'count': {
      const tempChildPath = change.parent === '/' ? `/${tempChildName}` : `${change.parent}/${tempChildName}`
      writeMultiHeader(writer, opCodes.create)
      writer.string(tempChildPath).buffer(null)
      writeAcl(writer, OPEN_ACL)
      writer.int(0)
      writeMultiHeader(writer, opCodes.delete)
      writer.string(tempChildPath).int(-1)
    }
  }
}

/** Writes a MultiHeader: type, done, err. */
const writeMultiHeader = (writer: FrameWriter, opCode: number): void => void writer.int(opCode).boolean(false).int(-1)
export const writeMultiRequestTerminator = (writer: FrameWriter): void => void writer.int(-1).boolean(true).int(-1)

function estimateBytes(change: ZnodeChange): number {
  const opHeaderBytes = 40
  const estimateAclBytes = (aclEntries: readonly Acl[]) =>
    aclEntries.reduce((byteCountSoFar, { scheme, id }) => byteCountSoFar + 12 + scheme.length + id.length, 0)
  switch (change.kind) {
    case 'create':
      return opHeaderBytes + change.znode.path.length + (change.znode.data?.length ?? 0) + estimateAclBytes(change.acl)
    case 'set':
      return opHeaderBytes + change.path.length + (change.data?.length ?? 0)
    case 'count':
      return 2 * (opHeaderBytes + change.parent.length + tempChildName.length) + estimateAclBytes(OPEN_ACL)
    default:
      return opHeaderBytes + change.path.length
  }
}

export interface MultiBatchLimits {
  readonly maxOpCount: number
  readonly bytes: number
}

/**
 * The default limits for one multi request. The byte limit is half of a server's limit for one request (jute.maxbuffer,
 * 1 MiB).
 */
export const defaultMultiBatchLimits: MultiBatchLimits = { maxOpCount: 500, bytes: 512 * 1024 }

export interface ZnodeChangeBatch {
  readonly changes: readonly ZnodeChange[]
  readonly estimatedBytes: number
}

/** Groups changes into batches. A change that exceeds the limits is sent alone. */
export function* batchZnodeChanges(
  changes: Iterable<ZnodeChange>,
  { maxOpCount, bytes }: MultiBatchLimits,
): Generator<ZnodeChangeBatch> {
  let batchChanges: ZnodeChange[] = []
  let opCount = 0
  let batchBytes = 0
  for (const change of changes) {
    const changeBytes = estimateBytes(change)
    if (batchChanges.length > 0 && (opCount + countMultiOps(change) > maxOpCount || batchBytes + changeBytes > bytes)) {
      yield { changes: batchChanges, estimatedBytes: batchBytes }
      batchChanges = []
      opCount = 0
      batchBytes = 0
    }
    batchChanges.push(change)
    opCount += countMultiOps(change)
    batchBytes += changeBytes
  }
  if (batchChanges.length > 0) yield { changes: batchChanges, estimatedBytes: batchBytes }
}
