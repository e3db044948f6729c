// Compares a tree that was built from a member's files with the one that it serves, while clients keep writing.
// It asks only for stats. A znode that is not newer than the files must be the same in them.

import { InFlightRequestLimiter } from '../../../clients/zookeeper/batch/active-requests.ts'
import type { BatchClient } from '../../../clients/zookeeper/batch/client.ts'
import { opCodes } from '../../../clients/zookeeper/batch/protocol.ts'
import {
  readAclVersion,
  readChildCount,
  readCreatedChildCount,
  readCzxid,
  readMzxid,
  readPzxid,
} from '../../../clients/zookeeper/batch/stat.ts'
import { toZookeeperError, zookeeperErrorCodes } from '../../../clients/zookeeper/session/errors.ts'
import type { DataTree } from '../../../formats/zookeeper/data-tree.ts'
import type { JuteReader } from '../../../formats/zookeeper/jute.ts'
import { znodeKeyToPath } from '../../../formats/zookeeper/print-tree.ts'
import { getParentKey, type Znode } from '../../../formats/zookeeper/tree.ts'

/**
 * A znode that is gone, or has another ACL. A stat does not say since when, so only a later copy of the files shows
 * whether they have that change.
 */
interface UndatedChange {
  readonly czxid: bigint
  /** Undefined if it is gone. */
  readonly aclVersion: number | undefined
}

export interface ServedZnodeComparison {
  /** The first difference. */
  readonly difference: string | undefined
  /** The first znode that dcosctl may not read. */
  readonly unreadable: string | undefined
  readonly undated: ReadonlyMap<string, UndatedChange>
}

interface Span {
  /** The zxid up to which the tree must have every change. */
  readonly upTo: bigint
  /** From this zxid on the logs have no gap, so a znode that was created since is right. */
  readonly completeFrom: bigint
}

/** Returns the number of the next sequential child, in the 31 bits that a client can see. */
const getCounter = ({ cversion }: Znode): number => cversion & 0x7fff_ffff

/** @throws ZooKeeperError if the connection is lost */
export async function compareWithServedZnodes(
  client: BatchClient,
  tree: DataTree,
  { upTo, completeFrom }: Span,
): Promise<ServedZnodeComparison> {
  let difference: string | undefined
  let unreadable: string | undefined
  const undated = new Map<string, UndatedChange>()
  const childrenOfBusyParents = new Map<string, Set<string>>()
  const limiter = new InFlightRequestLimiter({ maxRequests: 1024, maxBytes: Number.POSITIVE_INFINITY })
  const differ = (key: string, how: string) => {
    difference ??= `${znodeKeyToPath(key)} ${how}`
  }

  /** `onAnswer` gets no reader if the znode does not exist. */
  async function ask(opCode: number, key: string, onAnswer: (reader: JuteReader | undefined) => void): Promise<void> {
    await limiter.waitForCapacity(0)
    const { promise, resolve, reject } = Promise.withResolvers<void>()
    client.askPath(opCode, key || '/', (error, reader) => {
      if (error === 0 || error === zookeeperErrorCodes.noNode) onAnswer(error === 0 ? reader : undefined)
      else if (error === zookeeperErrorCodes.noAuth) unreadable ??= znodeKeyToPath(key)
      else reject(toZookeeperError(error, `read ${znodeKeyToPath(key)}`, client.why ?? ''))
      resolve()
    })
    limiter.add(0, promise)
  }
  const askStat = (key: string, onStat: (stat: Buffer | undefined) => void) =>
    ask(opCodes.exists, key, reader => onStat(reader?.bytes.subarray(reader.pos, reader.end)))

  function compare(key: string, znode: Znode, stat: Buffer | undefined): void {
    const { czxid, mzxid, aversion, children } = znode
    if (!stat || readCzxid(stat) > upTo) undated.set(key, { czxid, aclVersion: undefined })
    else if (readCzxid(stat) !== czxid || (readMzxid(stat) <= upTo && readMzxid(stat) !== mzxid))
      differ(key, 'is older in them')
    else {
      if (readAclVersion(stat) > aversion) undated.set(key, { czxid, aclVersion: readAclVersion(stat) })
      if (key === '/zookeeper') return
      if (readPzxid(stat) > upTo) childrenOfBusyParents.set(key, new Set())
      else if (readChildCount(stat) !== children)
        differ(key, `has ${children} children in them, and ${readChildCount(stat)} on the server`)
      // A server of 3.4 that has started from a fuzzy snapshot may count less than its files. That loses nothing.
      else if (readCreatedChildCount(stat) > getCounter(znode))
        differ(
          key,
          `has the sequence counter ${getCounter(znode)} in them, and ${readCreatedChildCount(stat)} on the server`,
        )
    }
  }

  for await (const batch of tree.parentsFirst(() => false)) {
    // A server adds /zookeeper/config without a transaction.
    for (const [key, znode] of batch)
      if (znode.czxid < completeFrom && key !== '/zookeeper/config')
        await askStat(key, stat => compare(key, znode, stat))
    if (difference) break
  }
  await limiter.drain()
  if (difference || childrenOfBusyParents.size === 0) return { difference, unreadable, undated }

  for await (const batch of tree.parentsFirst(() => false))
    for (const [key] of batch) childrenOfBusyParents.get(getParentKey(key))?.add(key)
  const newKeys: string[] = []
  for (const [parent, known] of childrenOfBusyParents)
    await ask(opCodes.getChildren2, parent, reader => {
      for (let count = reader?.int() ?? 0; count > 0; count--) {
        const key = `${parent}/${reader?.string()}`
        if (!known.has(key)) newKeys.push(key)
      }
    })
  await limiter.drain()
  for (const key of newKeys)
    await askStat(key, stat => stat && readCzxid(stat) <= upTo && differ(key, 'is missing in them'))
  await limiter.drain()
  return { difference, unreadable, undated }
}

/** Returns the first of these changes that a tree lacks, although it was copied after the server had shown them. */
export async function findChangeMissingIn(
  laterTree: DataTree,
  changes: ServedZnodeComparison['undated'],
): Promise<string | undefined> {
  for await (const batch of laterTree.parentsFirst(() => false))
    for (const [key, { czxid, aversion }] of batch) {
      const change = changes.get(key)
      if (change?.czxid !== czxid) continue
      if (change.aclVersion === undefined) return `${znodeKeyToPath(key)} was deleted, but is in them`
      if (aversion < change.aclVersion) return `${znodeKeyToPath(key)} has an older ACL in them`
    }
  return undefined
}
