// Finds the znodes that changed since they were read, by their stats. Every change raises a version or leaves a new zxid.

import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import type { BatchClient } from '../batch/client.ts'
import type { ReadZnode } from '../batch/multi-read.ts'
import { opCodes } from '../batch/protocol.ts'
import { ZnodeReadQueue } from '../batch/read-queue.ts'
import { statBytes } from '../batch/stat.ts'
import { toZookeeperError, zookeeperErrorCodes } from '../session/errors.ts'
import type { ChangesByPath, ZnodeChanges } from './change-log.ts'
import type { CopiedZnode, ZnodeCopy } from './znode-copy.ts'
import { apiResponseToZnode } from './znode-line.ts'

export interface ZnodeRecheckResult {
  readonly changed: readonly ByteString[]
  readonly gone: readonly ByteString[]
  /** The number of znodes that could not be checked, because they were deleted as expected. */
  readonly unchecked: number
  /** The zxid of the last answer. */
  readonly lastZxid: bigint
}

/** True if the stat differs from the copy's by exactly these changes. */
export function isStatAsExpected(copiedZnode: CopiedZnode, stat: Buffer, changes?: Readonly<ZnodeChanges>): boolean {
  const now = apiResponseToZnode({ data: null, acl: [], stat })
  const { dataChanges = 0, childChanges = 0 } = changes ?? {}
  const createdChildCount = now.cversion - copiedZnode.cversion
  const deletedChildCount = createdChildCount - (now.children - copiedZnode.children)
  return (
    now.czxid === copiedZnode.czxid &&
    now.aversion === copiedZnode.aversion &&
    ((now.version - copiedZnode.version) | 0) === dataChanges &&
    ((createdChildCount + deletedChildCount) | 0) === childChanges &&
    (dataChanges > 0 || now.mzxid === copiedZnode.mzxid) &&
    (childChanges > 0 || now.pzxid === copiedZnode.pzxid)
  )
}

interface RecheckOptions {
  /** Changes that do not count. They may grow meanwhile, and are consulted at each answer. */
  readonly knownChanges?: ChangesByPath
  /** True if the server is known to be 3.6 or later. */
  readonly hasMultiRead?: boolean
}

/** multiRead gives no stat without the data. Up to this size, that still costs less than a request for the stat. */
const maxRereadBytes = 1024
/** The most znodes that are asked for and not answered yet, which bounds the answers that wait in the server. */
const maxPendingZnodes = 2000

/**
 * Checks every znode of the copy again, and returns those that have changed or are gone.
 * @throws ZookeeperConnectionLostError, ZooKeeperError
 */
export async function findChangedZnodes(
  client: BatchClient,
  copy: ZnodeCopy,
  { knownChanges = new Map(), hasMultiRead = false }: RecheckOptions = {},
): Promise<ZnodeRecheckResult> {
  await client.sync()
  const changed: ByteString[] = []
  const gone: ByteString[] = []
  let unchecked = 0
  let lastZxid = 0n
  let pendingCount = 0
  const pathIterator = copy.paths()
  const readQueue = new ZnodeReadQueue(client)
  let hasMorePaths = true
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  const compareWithCopy = ({ path, error, stat }: Omit<ReadZnode, 'data'>, responseZxid: bigint) => {
    pendingCount--
    if (responseZxid > lastZxid) lastZxid = responseZxid
    const expectedChanges = knownChanges.get(path)
    if (error !== 0 && error !== zookeeperErrorCodes.noNode && error !== zookeeperErrorCodes.noAuth)
      return reject(toZookeeperError(error, `exists ${path} on ${client.to}`, client.why ?? ''))
    const copiedZnode = copy.get(path)
    if (expectedChanges?.wasDeleted) unchecked++
    else if (error === zookeeperErrorCodes.noNode) gone.push(path)
    else if (error !== 0 || !copiedZnode || !isStatAsExpected(copiedZnode, stat, expectedChanges)) changed.push(path)
  }
  const checkZnode = (path: ByteString) => {
    pendingCount++
    const dataSize = copy.getDataBytes(path)
    if (hasMultiRead && dataSize <= maxRereadBytes) return readQueue.add(path, dataSize, compareWithCopy)
    client.askPath(opCodes.exists, path, (error, body, zxid) =>
      compareWithCopy({ path, error, stat: body.bytes.subarray(body.pos, body.pos + statBytes) }, zxid),
    )
  }
  const sendMoreRequests = () => {
    while (hasMorePaths && client.room > 0 && pendingCount < maxPendingZnodes) {
      const nextPath = pathIterator.next()
      if (nextPath.done) hasMorePaths = false
      else checkZnode(nextPath.value)
    }
    if (!hasMorePaths) readQueue.flush()
    client.send()
    if (!hasMorePaths && client.outstanding === 0) resolve()
  }
  await client.pumpRequests(sendMoreRequests, promise)
  return { changed, gone, unchecked, lastZxid }
}
