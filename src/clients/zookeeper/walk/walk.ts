// Reads a subtree of ZooKeeper, with hundreds of requests at once. A leaf needs only two requests, because its stat
// shows that it has no children. If a child is created later, the parent's pzxid shows it, and the znode counts as
// changed. With multiRead, only its ACL needs a request of its own, and not even that if the caller knows it.

import type { Acl } from '../../../formats/zookeeper/acl.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import type { BatchClient, BatchReplyHandler } from '../batch/client.ts'
import { type QueuedRead, sendSingleRead } from '../batch/multi-read.ts'
import { opCodes, readAcl } from '../batch/protocol.ts'
import { ZnodeReadQueue } from '../batch/read-queue.ts'
import {
  hasZnodeChangedAfterZxid,
  readAclVersion,
  readChildCount,
  readCzxid,
  readDataLength,
  statBytes,
} from '../batch/stat.ts'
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
  readonly isWanted?: (path: ByteString) => boolean
  /** Reads only the given znodes, without their children, and without waiting for the server to catch up. */
  readonly isShallow?: boolean
  /** True if the server is known to be 3.6 or later. An older one hangs up on a multiRead. */
  readonly hasMultiRead?: boolean
  /** Returns the ACL of the znode with this stat, where the caller knows it or has no use for it. */
  readonly findAcl?: (path: ByteString, stat: Buffer) => readonly Acl[] | undefined
  /** With `findAcl`: the likely size of a znode's data. Only znodes with a known size can share a multiRead. */
  readonly guessDataBytes?: (path: ByteString) => number | undefined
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
 * Reads every znode under `rootPaths`, as it was at the start or later; `bounds` in the result says which.
 * @throws ZookeeperConnectionLostError, ZooKeeperError
 */
export async function walkZnodes(
  client: BatchClient,
  rootPaths: ByteString | readonly ByteString[],
  { isWanted, isShallow = false, hasMultiRead = false, findAcl, guessDataBytes, onZnode }: WalkOptions,
): Promise<ZnodeWalkResult> {
  if (!isShallow) await client.sync()
  const zxids = new ConsistencyTracker()
  const unreadablePaths: ByteString[] = []
  const pendingPaths = new PathStack(typeof rootPaths === 'string' ? [rootPaths] : rootPaths, isWanted)
  const readQueue = new ZnodeReadQueue(client)
  const { promise: walkDone, resolve, reject } = Promise.withResolvers<void>()

  const handleError = (failedRequestName: string, path: ByteString, errorCode: number): void => {
    if (errorCode === zookeeperErrorCodes.noNode) zxids.changed(path)
    else if (errorCode === zookeeperErrorCodes.noAuth) unreadablePaths.push(path)
    else if (errorCode === zookeeperErrorCodes.connectionLoss) {
      reject(
        new ZookeeperConnectionLostError(`the connection to ${client.to} was lost at ${path} (${client.why})`, true),
      )
    } else reject(toZookeeperError(errorCode, `${failedRequestName} ${path}`, client.why ?? ''))
  }

  function gotData(path: ByteString, stat: Buffer): void {
    if (hasZnodeChangedAfterZxid(stat, zxids.first)) zxids.changed(path)
    if (!isShallow && readChildCount(stat) > 0) client.askPath(opCodes.getChildren2, path, buildChildrenHandler(path))
  }

  function readInTwoRequests(path: ByteString): void {
    let znodeData: Buffer | null = null
    let statWithData: Buffer | undefined
    sendSingleRead(client, path, ({ error, data, stat }, responseZxid) => {
      zxids.heard(responseZxid)
      if (error !== 0) return handleError('get', path, error)
      znodeData = data
      statWithData = stat
      gotData(path, stat)
    })
    client.askPath(opCodes.getAcl, path, (errorCode, bodyReader, responseZxid) => {
      zxids.heard(responseZxid)
      if (statWithData === undefined) return // The request for its data already failed.
      if (errorCode !== 0) return handleError('getAcl', path, errorCode)
      const acl = readAcl(bodyReader)
      const statWithAcl = bodyReader.bytes.subarray(bodyReader.end - statBytes, bodyReader.end)
      if (!haveSameAcl(statWithData, statWithAcl)) {
        zxids.changed(path)
        pendingPaths.push(path)
        return
      }
      onZnode({ path, data: znodeData, acl, stat: statWithData })
    })
  }

  // The ACL comes first, because its stat tells how much data the multiRead will bring.
  function readAclAndQueue(path: ByteString): void {
    client.askPath(opCodes.getAcl, path, (errorCode, bodyReader, responseZxid) => {
      zxids.heard(responseZxid)
      if (errorCode !== 0) return handleError('getAcl', path, errorCode)
      const statWithAcl = bodyReader.bytes.subarray(bodyReader.end - statBytes, bodyReader.end)
      const acl = readAcl(bodyReader)
      readQueue.add(path, readDataLength(statWithAcl), ({ error, data, stat: statWithData }, responseZxid) => {
        zxids.heard(responseZxid)
        if (error !== 0) return handleError('get', path, error)
        if (!haveSameAcl(statWithAcl, statWithData)) {
          zxids.changed(path)
          // Two requests in one packet leave a busy znode less time to change again.
          return readInTwoRequests(path)
        }
        gotData(path, statWithData)
        onZnode({ path, data, acl, stat: statWithData })
      })
    })
  }

  /** Each of them may need one more request, so they count against the window. */
  let queuedZnodeCount = 0

  function readDataFirst(path: ByteString): void {
    const dataBytes = hasMultiRead ? guessDataBytes?.(path) : undefined
    if (dataBytes === undefined) sendSingleRead(client, path, addAcl)
    else {
      queuedZnodeCount++
      readQueue.add(path, dataBytes, (znode, responseZxid) => {
        queuedZnodeCount--
        addAcl(znode, responseZxid)
      })
    }
  }

  const addAcl: QueuedRead['onRead'] = ({ path, error, data, stat }, responseZxid) => {
    zxids.heard(responseZxid)
    if (error !== 0) return handleError('get', path, error)
    const finish = (acl: readonly Acl[]) => {
      gotData(path, stat)
      onZnode({ path, data, acl, stat })
    }
    const knownAcl = findAcl?.(path, stat)
    if (knownAcl) return finish(knownAcl)
    client.askPath(opCodes.getAcl, path, (errorCode, bodyReader, aclZxid) => {
      zxids.heard(aclZxid)
      if (errorCode !== 0) return handleError('getAcl', path, errorCode)
      if (haveSameAcl(stat, bodyReader.bytes.subarray(bodyReader.end - statBytes, bodyReader.end)))
        return finish(readAcl(bodyReader))
      zxids.changed(path)
      readInTwoRequests(path)
    })
  }

  const readZnode = findAcl ? readDataFirst : hasMultiRead ? readAclAndQueue : readInTwoRequests
  const countFreeSlots = () => client.freeRequestSlots - queuedZnodeCount

  const buildChildrenHandler =
    (path: ByteString): BatchReplyHandler =>
    (errorCode, bodyReader, responseZxid) => {
      zxids.heard(responseZxid)
      if (errorCode !== 0) return handleError('children', path, errorCode)
      pendingPaths.pushChildren(path, bodyReader)
      if (hasZnodeChangedAfterZxid(bodyReader.bytes.subarray(bodyReader.pos, bodyReader.pos + statBytes), zxids.first))
        zxids.changed(path)
    }

  const sendMoreRequests = (): void => {
    if (countFreeSlots() >= client.requestWindow.requestLimit / refillDivisor || client.unansweredCount === 0) {
      while (countFreeSlots() >= 2) {
        const nextPath = pendingPaths.pop()
        if (nextPath === undefined) break
        readZnode(nextPath)
      }
      client.send()
    }
    if (readQueue.size >= client.unansweredCount) readQueue.flush()
    if (client.unansweredCount === 0 && pendingPaths.isEmpty) resolve()
  }
  await client.pumpRequests(sendMoreRequests, walkDone)
  return { bounds: zxids, unreadable: unreadablePaths }
}

export type WalkedZnodeData = Omit<WalkedZnode, 'acl'>

/** Like `walkZnodes`, but without ACLs, which saves half of the requests. */
export const walkZnodeData = (
  client: BatchClient,
  rootPaths: ByteString | readonly ByteString[],
  options: Pick<WalkOptions, 'isWanted' | 'isShallow'> & { readonly onZnode: (znode: WalkedZnodeData) => void },
): Promise<ZnodeWalkResult> => walkZnodes(client, rootPaths, { ...options, findAcl: () => [] })

/** False if the znode was deleted and created again between the two stats, or got another ACL. */
const haveSameAcl = (earlierStat: Buffer, laterStat: Buffer): boolean =>
  readCzxid(laterStat) === readCzxid(earlierStat) && readAclVersion(laterStat) === readAclVersion(earlierStat)
