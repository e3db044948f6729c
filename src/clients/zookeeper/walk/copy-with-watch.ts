// Copies a tree exactly at one zxid while others write, with a recursive watch (ZooKeeper 3.6). The README in the folder
// above has the proof.

import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { dcosctlZnodePath, getParentZnodePath } from '../../../formats/zookeeper/znode-path.ts'
import type { BatchClient } from '../batch/client.ts'
import {
  defaultMultiReadLimits,
  findAcceptedZnodeCount,
  type MultiReadResult,
  type ReadZnode,
  readZnodesAtOnce,
  requestBytesPerZnode,
} from '../batch/multi-read.ts'
import { opCodes, readAcl } from '../batch/protocol.ts'
import { readAclVersion, readCzxid } from '../batch/stat.ts'
import { toZookeeperError, zookeeperErrorCodes } from '../session/errors.ts'
import { hasMaskedAclPasswordDigest } from '../temporary-acl.ts'
import { type ChangesByPath, ZnodeChangeLog } from './change-log.ts'
import type { CopyResult } from './consistency.ts'
import { findChangedZnodes, isStatAsExpected } from './find-changed.ts'
import type { CopiedZnode, ZnodeCopy } from './znode-copy.ts'

export interface CutLimits {
  /** The most znodes that are read in one request, besides `/dcosctl`. */
  readonly maxZnodesAtOnce: number
  /** A cut is tried at least and at most this often. Between the two, time decides. */
  readonly minRounds: number
  readonly maxRounds: number
  readonly timeoutMs: number
}

export const defaultCutLimits: CutLimits = {
  maxZnodesAtOnce: defaultMultiReadLimits.maxZnodes - 1,
  minRounds: 10,
  maxRounds: 500,
  timeoutMs: 60_000,
}

/** A server drops a client whose request exceeds jute.maxbuffer, which is 1 MiB unless it was changed. */
const maxRequestBytes = 128 * 1024
/** The server builds an answer in memory, and holds up all writes meanwhile. So no znode is added beyond this size. */
const enoughDataBytes = 4 * 1024 * 1024
const maxCatchUpPasses = 5
/** How often the cut is made again because of changes without an event. Each time, all znodes are checked. */
const maxAudits = 3
const persistentRecursiveMode = 1
/** Once such a znode is deleted, its name does not come again. */
const sequentialName = /\d{10}$/

/**
 * Asks the server to report every change. Returns its zxid, or undefined if it can't: a server before 3.6 answers
 * Unimplemented and hangs up, and one with WatchManagerOptimized answers MarshallingError.
 */
export function addRecursiveWatch(client: BatchClient): Promise<bigint | undefined> {
  const { promise, resolve, reject } = Promise.withResolvers<bigint | undefined>()
  client.ask(
    opCodes.addWatch,
    writer => writer.string('/').int(persistentRecursiveMode),
    (error, _body, zxid) => {
      if (error === zookeeperErrorCodes.connectionLoss) reject(toZookeeperError(error, 'watch /', client.why ?? ''))
      else resolve(error === 0 ? zxid : undefined)
    },
  )
  return promise
}

/** The moment that the copy shows. */
interface Cut {
  readonly zxid: bigint
  /** The znodes that changed again before their state at that moment was read. */
  readonly missedPaths: ReadonlySet<ByteString>
  readonly hasDcosctlZnode: boolean
}

interface BusyZnodesRead extends MultiReadResult<ChangesByPath> {
  /** One for each znode after the first, which is `/dcosctl`. */
  readonly freshAcls: readonly (VersionedAcl | undefined)[]
}

export class WatchedCopier {
  readonly #client: BatchClient
  readonly #copy: ZnodeCopy
  readonly #signal: AbortSignal
  readonly #cutLimits: CutLimits
  readonly #changeLog: ZnodeChangeLog
  /** A score for each znode that is likely to change again soon. */
  readonly #changeScoreByPath = new Map<ByteString, number>()
  /** Znodes that a cut has missed. They may be deleted and created again all the time, as locks are. */
  readonly #missedPaths = new Set<ByteString>()
  /** Znodes that must be read again, though the log may not have them. */
  #stalePaths = new Set<ByteString>()
  /** The most busy znodes, and the most data, in the request of a cut. They fall if the server refuses it. */
  #maxBusyZnodes: number
  #maxBusyDataBytes: number = defaultMultiReadLimits.maxDataBytes

  constructor(client: BatchClient, znodeCopy: ZnodeCopy, signal: AbortSignal, cutLimits: CutLimits) {
    this.#client = client
    this.#copy = znodeCopy
    this.#signal = signal
    this.#cutLimits = cutLimits
    this.#maxBusyZnodes = cutLimits.maxZnodesAtOnce
    this.#changeLog = new ZnodeChangeLog(path => znodeCopy.has(path))
  }

  /**
   * Fills the copy. `firstZxid` is the result of `addRecursiveWatch`.
   * @throws UnreadableZnodesError, ZookeeperConnectionLostError, ZooKeeperError
   */
  async run(firstZxid: bigint): Promise<CopyResult> {
    this.#client.onWatchEvent = (eventType, path) => this.#changeLog.record(eventType, path)
    try {
      await this.#copy.read(this.#client, ['/'], { hasMultiRead: true })
      for (let auditCount = 1; ; auditCount++) {
        const cut = await this.#findCut()
        if (cut.zxid === firstZxid) return { firstZxid, zxid: firstZxid, unproven: [...cut.missedPaths], unchecked: 0 }
        const { suspects, unchecked: uncheckedCount } = await this.#audit(cut)
        if (suspects.length === 0 || auditCount === maxAudits)
          return { firstZxid, zxid: cut.zxid, unproven: [...cut.missedPaths, ...suspects], unchecked: uncheckedCount }
        // This lists their children too, and so fails if one of them is hidden from us.
        await this.#copy.read(this.#client, suspects)
        for (const suspectPath of suspects) this.#stalePaths.add(suspectPath)
      }
    } finally {
      this.#client.onWatchEvent = undefined
    }
  }

  async #findCut(): Promise<Cut> {
    const { minRounds: minTries, maxRounds: maxTries, timeoutMs } = this.#cutLimits
    const cutDeadlineMs = performance.now() + timeoutMs
    for (let cutAttempt = 1; ; cutAttempt++) {
      await this.#catchUp()
      const attemptedCut = await this.#tryCut()
      this.#stalePaths = new Set(attemptedCut.missedPaths)
      for (const missedPath of attemptedCut.missedPaths) {
        if (!this.#copy.has(missedPath) && sequentialName.test(missedPath)) continue
        this.#missedPaths.add(missedPath)
        this.#warm(missedPath, this.#cutLimits.maxZnodesAtOnce)
      }
      const isLastCutAttempt = cutAttempt >= maxTries || (cutAttempt >= minTries && performance.now() > cutDeadlineMs)
      if (attemptedCut.missedPaths.size === 0 || isLastCutAttempt) return attemptedCut
    }
  }

  /** Reads what has changed, and then what changed meanwhile, as long as that gets less. */
  async #catchUp(): Promise<void> {
    for (let catchUpPass = 1; ; catchUpPass++) {
      this.#signal.throwIfAborted()
      const changesByPath = this.#changeLog.take()
      const unread = this.#applyDeletions(changesByPath)
      await this.#copy.read(this.#client, [...unread], { isShallow: true, onZnode: ({ path }) => unread.delete(path) })
      for (const vanishedPath of unread) this.#copy.remove(vanishedPath)
      if (catchUpPass === maxCatchUpPasses || this.#changeLog.changesByPath.size * 2 >= changesByPath.size) return
    }
  }

  /** Removes the znodes that are gone, and returns the others that the copy does not have as they are now. */
  #applyDeletions(changesByPath: ChangesByPath): Set<ByteString> {
    const pathsToReread = this.#stalePaths
    this.#stalePaths = new Set()
    for (const [path, { isGone, dataChangeCount, childChangeCount }] of changesByPath) {
      if (isGone) {
        this.#copy.remove(path)
        if (!this.#missedPaths.has(path)) this.#changeScoreByPath.delete(path)
        pathsToReread.delete(path)
        continue
      }
      pathsToReread.add(path)
      if (dataChangeCount + childChangeCount > 1) this.#warm(path, dataChangeCount + childChangeCount)
    }
    return pathsToReread
  }

  #warm(path: ByteString, addedChangeScore: number): void {
    this.#changeScoreByPath.set(path, (this.#changeScoreByPath.get(path) ?? 0) + addedChangeScore)
  }

  /** Reads the busy znodes in one request, whose answer is the cut. Then reads what else had changed before it. */
  async #tryCut(): Promise<Cut> {
    const { zxid, znodes, atAnswer, freshAcls } = await this.#readBusyZnodes()
    const missedPaths = this.#applyDeletions(atAnswer)
    const [dcosctlZnodeRead, ...busyZnodeReads] = znodes
    for (const [busyZnodeIndex, znode] of busyZnodeReads.entries()) {
      if (znode.error === 0 && this.#putWithKnownAcl(znode, freshAcls[busyZnodeIndex])) missedPaths.delete(znode.path)
      else if (this.#copy.has(znode.path)) missedPaths.add(znode.path)
    }
    await this.#copy.read(this.#client, [...missedPaths], {
      isShallow: true,
      onZnode: ({ path, stat }) => {
        // setACL fires no event, so it could lie between the cut and this answer.
        const isAclUnchanged = readAclVersion(stat) === 0 || hasSameAcl(this.#copy.get(path), stat)
        if (isAclUnchanged && !this.#changeLog.changesByPath.has(path)) missedPaths.delete(path)
      },
    })
    return { zxid, missedPaths, hasDcosctlZnode: dcosctlZnodeRead?.error !== zookeeperErrorCodes.noNode }
  }

  /** Reads `/dcosctl` and the busy znodes in one request. While the server refuses its size, it tries with fewer. */
  async #readBusyZnodes(): Promise<BusyZnodesRead> {
    for (;;) {
      const busyPaths = this.#chooseBusyZnodes()
      // The log is taken at the very answer: the events behind it in the same packet are later than the cut.
      const answerPromise = readZnodesAtOnce(this.#client, [dcosctlZnodePath, ...busyPaths], () =>
        this.#changeLog.take(),
      )
      // multiRead gives no ACLs. These requests leave in the same packet, so a write rarely comes between.
      const aclPromises = busyPaths.map(path =>
        this.#missedPaths.has(path) ? readAclIfVisible(this.#client, path) : undefined,
      )
      const [answer, freshAcls] = await Promise.all([answerPromise, Promise.all(aclPromises)])
      if (answer !== 'too-large') return { ...answer, freshAcls }

      await this.#lowerLimits(busyPaths)
    }
  }

  /** Finds out whether the server has refused the number of these znodes or their data, and lowers that limit. */
  async #lowerLimits(refusedPaths: readonly ByteString[]): Promise<void> {
    if (refusedPaths.length === 0)
      throw toZookeeperError(zookeeperErrorCodes.badArguments, `multiRead of ${dcosctlZnodePath}`, '')

    const refusedCount = refusedPaths.length + 1
    const acceptedCount = await findAcceptedZnodeCount(this.#client, refusedCount)
    if (acceptedCount < refusedCount) {
      this.#maxBusyZnodes = Math.max(0, acceptedCount - 1)
      return
    }

    const refusedDataBytes = refusedPaths.reduce((sum, path) => sum + this.#copy.getDataBytes(path), 0)
    this.#maxBusyDataBytes = Math.floor(refusedDataBytes / 2)
  }

  /** Returns false if neither the copy nor `freshAcl` has the ACL that belongs to this stat. */
  #putWithKnownAcl({ path, data, stat }: ReadZnode, freshAcl: VersionedAcl | undefined): boolean {
    const copiedZnode = this.#copy.get(path)
    const matchingAcl = [copiedZnode, freshAcl].find(aclSource => hasSameAcl(aclSource, stat))?.acl
    if (!matchingAcl) return false
    if (!copiedZnode || !isStatAsExpected(copiedZnode, stat)) this.#copy.put({ path, data, acl: matchingAcl, stat })
    return true
  }

  /** Returns as many znodes as one request may read: the hottest first, then those that have just changed. */
  #chooseBusyZnodes(): readonly ByteString[] {
    const hottestPaths = [...this.#changeScoreByPath].sort(([, a], [, b]) => b - a).map(([path]) => path)
    for (const path of hottestPaths.splice(this.#maxBusyZnodes)) this.#changeScoreByPath.delete(path)

    const chosenBusyPaths: ByteString[] = []
    let requestBytes = 0
    let dataBytes = 0
    for (const path of new Set([...hottestPaths, ...this.#changeLog.changesByPath.keys()])) {
      if (chosenBusyPaths.length === this.#maxBusyZnodes) break
      if (dataBytes >= Math.min(enoughDataBytes, this.#maxBusyDataBytes)) break
      if (!this.#copy.has(path) && !this.#missedPaths.has(path)) continue

      const requestBytesWithPath = requestBytes + requestBytesPerZnode + this.#client.chroot.length + path.length
      const dataBytesWithPath = dataBytes + this.#copy.getDataBytes(path)
      if (requestBytesWithPath > maxRequestBytes || dataBytesWithPath > this.#maxBusyDataBytes) continue

      chosenBusyPaths.push(path)
      requestBytes = requestBytesWithPath
      dataBytes = dataBytesWithPath
    }
    return chosenBusyPaths
  }

  /** Finds the znodes whose stat the events do not explain: their ACL was set, or they have children hidden from us. */
  async #audit({ missedPaths, hasDcosctlZnode }: Cut) {
    const { changed, gone, uncheckedCount } = await findChangedZnodes(this.#client, this.#copy, {
      knownChanges: this.#changeLog.changesByPath,
      hasMultiRead: true,
    })
    const parentsOfMissed = new Set([...missedPaths].map(getParentZnodePath))
    const miscountedPaths = this.#copy.findWrongChildCounts(Number(hasDcosctlZnode))
    const suspectPaths = new Set([...changed, ...gone, ...miscountedPaths.filter(path => !parentsOfMissed.has(path))])
    return { suspects: [...suspectPaths].filter(path => !missedPaths.has(path)), unchecked: uncheckedCount }
  }
}

type VersionedAcl = Pick<CopiedZnode, 'acl' | 'czxid' | 'aversion'>

const hasSameAcl = (knownAcl: VersionedAcl | undefined, rawStat: Buffer): boolean =>
  knownAcl?.czxid === readCzxid(rawStat) && knownAcl.aversion === readAclVersion(rawStat)

/** Returns undefined for any error and for a masked ACL. The znode is then read again, which reports them. */
async function readAclIfVisible(client: BatchClient, path: ByteString): Promise<VersionedAcl | undefined> {
  const bodyReader = await client.call(opCodes.getAcl, 'getAcl', writer => writer.string(path)).catch(() => undefined)
  if (!bodyReader) return undefined
  const acl = readAcl(bodyReader)
  const stat = bodyReader.bytes.subarray(bodyReader.pos, bodyReader.end)
  return hasMaskedAclPasswordDigest(acl) ? undefined : { acl, czxid: readCzxid(stat), aversion: readAclVersion(stat) }
}
