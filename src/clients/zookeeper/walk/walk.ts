// Reads a subtree of ZooKeeper, with hundreds of requests at once. A leaf needs only two requests, because its stat
// shows that it has no children. If a child is created later, the parent's pzxid shows it, and the znode counts as
// changed.

import type { Acl } from '../../../formats/zookeeper/acl.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import type { BatchClient, BatchReplyHandler } from '../batch/client.ts'
import { opCodes, readAcl } from '../batch/protocol.ts'
import { hasZnodeChangedAfterZxid, readAclVersion, readChildCount, readCzxid, statBytes } from '../batch/stat.ts'
import { toZookeeperError, ZookeeperConnectionLostError, zookeeperErrorCodes } from '../session/errors.ts'
import { ConsistencyTracker } from './consistency.ts'
import { PathStack } from './path-stack.ts'

export interface WalkedZnode {
  /** The path as in the protocol. The root is `/`. */
  readonly path: ByteString
  readonly data: Buffer | null
  readonly acl: readonly Acl[]
  /** The raw 68-byte stat, which the functions in `batch/stat.ts` read. */
  readonly stat: Buffer
}

export interface WalkOptions {
  /** Whether to read this path and everything below it. */
  readonly wanted?: (path: ByteString) => boolean
  /** Reads only the given znodes, without their children, and without waiting for the server to catch up. */
  readonly isShallow?: boolean
  /**
   * Called for each znode, parents before children. Data and stat are views into a shared buffer, so copy what you
   * keep.
   */
  readonly onZnode: (znode: WalkedZnode) => void
}

export interface ZnodeWalkResult {
  readonly bounds: ConsistencyTracker
  /** The paths that our credentials may not read. Their subtrees were skipped too. */
  readonly unreadable: readonly ByteString[]
}

/** Requests are sent together, once this part of the window (1/4) is free. */
const refillDivisor = 4

/**
 * Reads every znode under `from`, as it was at the start or later; `bounds` in the result says which.
 * @throws ZookeeperConnectionLostError, ZooKeeperError
 */
export async function walkZnodes(
  client: BatchClient,
  from: ByteString | readonly ByteString[],
  { wanted, isShallow = false, onZnode }: WalkOptions,
): Promise<ZnodeWalkResult> {
  if (!isShallow) await client.sync()
  const bounds = new ConsistencyTracker()
  const unreadable: ByteString[] = []
  const waiting = new PathStack(typeof from === 'string' ? [from] : from, wanted)
  const { promise, resolve, reject } = Promise.withResolvers<void>()

  const refused = (what: string, path: ByteString, error: number): void => {
    if (error === zookeeperErrorCodes.noNode) bounds.changed(path)
    else if (error === zookeeperErrorCodes.noAuth) unreadable.push(path)
    else if (error === zookeeperErrorCodes.connectionLoss) {
      reject(
        new ZookeeperConnectionLostError(`the connection to ${client.to} was lost at ${path} (${client.why})`, true),
      )
    } else reject(toZookeeperError(error, `${what} ${path}`, client.why ?? ''))
  }

  function read(path: ByteString): void {
    let data: Buffer | null = null
    let stat: Buffer | undefined
    client.askPath(opCodes.getData, path, (error, body, zxid) => {
      bounds.heard(zxid)
      if (error !== 0) return refused('get', path, error)
      data = body.buffer()
      stat = body.bytes.subarray(body.at, body.at + statBytes)
      if (hasZnodeChangedAfterZxid(stat, bounds.first)) bounds.changed(path)
      if (!isShallow && readChildCount(stat) > 0) client.askPath(opCodes.getChildren2, path, children(path))
    })
    client.askPath(opCodes.getAcl, path, (error, body, zxid) => {
      bounds.heard(zxid)
      if (stat === undefined) return // The request for its data already failed.
      if (error !== 0) return refused('getAcl', path, error)
      const acl = readAcl(body)
      const later = body.bytes.subarray(body.end - statBytes, body.end)
      // The znode was deleted and recreated between the two responses, or got another ACL, so read both again.
      if (readCzxid(later) !== readCzxid(stat) || readAclVersion(later) !== readAclVersion(stat)) {
        bounds.changed(path)
        waiting.push(path)
        return
      }
      onZnode({ path, data, acl, stat })
    })
  }

  const children =
    (path: ByteString): BatchReplyHandler =>
    (error, body, zxid) => {
      bounds.heard(zxid)
      if (error !== 0) return refused('children', path, error)
      waiting.pushChildren(path, body)
      if (hasZnodeChangedAfterZxid(body.bytes.subarray(body.at, body.at + statBytes), bounds.first))
        bounds.changed(path)
    }

  const goOn = (): void => {
    if (client.room >= client.window.size / refillDivisor || client.outstanding === 0) {
      while (client.room >= 2) {
        const next = waiting.pop()
        if (next === undefined) break
        read(next)
      }
      client.send()
    }
    if (client.outstanding === 0 && waiting.isEmpty) resolve()
  }
  await client.pumpRequests(goOn, promise)
  return { bounds, unreadable }
}
