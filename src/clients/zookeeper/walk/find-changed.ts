// Finds the znodes that changed since they were read, with one small request each. Every change raises a version or
// leaves a new zxid.

import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import type { BatchClient } from '../batch/client.ts'
import { opCodes } from '../batch/protocol.ts'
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
  readonly last: bigint
}

/** True if the stat differs from the copy's by exactly these changes. */
export function isStatAsExpected(copied: CopiedZnode, stat: Buffer, changes?: Readonly<ZnodeChanges>): boolean {
  const now = apiResponseToZnode({ data: null, acl: [], stat })
  const { dataChanges = 0, childChanges = 0 } = changes ?? {}
  const created = now.cversion - copied.cversion
  const deleted = created - (now.children - copied.children)
  return (
    now.czxid === copied.czxid &&
    now.aversion === copied.aversion &&
    ((now.version - copied.version) | 0) === dataChanges &&
    ((created + deleted) | 0) === childChanges &&
    (dataChanges > 0 || now.mzxid === copied.mzxid) &&
    (childChanges > 0 || now.pzxid === copied.pzxid)
  )
}

/**
 * Checks every znode of the copy again, and returns those that have changed or are gone. The changes in `expected` do
 * not count. It may grow meanwhile, and is consulted at each answer.
 * @throws ZookeeperConnectionLostError, ZooKeeperError
 */
export async function findChangedZnodes(
  client: BatchClient,
  copy: ZnodeCopy,
  expected: ChangesByPath = new Map(),
): Promise<ZnodeRecheckResult> {
  await client.sync()
  const changed: ByteString[] = []
  const gone: ByteString[] = []
  let unchecked = 0
  let last = 0n
  const paths = copy.paths()
  let hasMore = true
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  const look = (path: ByteString) =>
    client.askPath(opCodes.exists, path, (error, body, zxid) => {
      if (zxid > last) last = zxid
      const changes = expected.get(path)
      if (error !== 0 && error !== zookeeperErrorCodes.noNode && error !== zookeeperErrorCodes.noAuth)
        return reject(toZookeeperError(error, `exists ${path} on ${client.to}`, client.why ?? ''))
      const copied = copy.get(path)
      if (changes?.wasDeleted) unchecked++
      else if (error === zookeeperErrorCodes.noNode) gone.push(path)
      else if (error !== 0 || !copied) changed.push(path)
      else if (!isStatAsExpected(copied, body.bytes.subarray(body.at, body.at + statBytes), changes)) changed.push(path)
    })
  const goOn = () => {
    while (hasMore && client.room > 0) {
      const next = paths.next()
      if (next.done) hasMore = false
      else look(next.value)
    }
    client.send()
    if (!hasMore && client.outstanding === 0) resolve()
  }
  await client.pumpRequests(goOn, promise)
  return { changed, gone, unchecked, last }
}
