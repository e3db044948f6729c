// Finds the deletions at and below one path in ZooKeeper's logs.

import { isNextZxid, type LogFileInfo, minZxid } from './choose-files.ts'
import type { ZookeeperDataFiles } from './data-files.ts'
import type { ByteString } from './jute.ts'
import type { Transaction, TxnBody } from './transaction.ts'
import { decodeTransactionLog } from './transaction-log.ts'
import { getParentZnodePath, isApplicationPath, isAtOrBelow } from './znode-path.ts'

/** A recursive delete stands still for seconds during an election. A session that waits longer begins a new deletion. */
const maxGapInDeletionMs = 30_000

/** The server's own session, which removes empty containers and expired znodes (ContainerManager.java). */
const serverSession = 0n

/** What one session has deleted at and below the path, without a long gap. The end of a session is no deletion. */
export interface Deletion {
  readonly session: bigint
  readonly firstZxid: bigint
  readonly firstTimeMs: number
  lastZxid: bigint
  lastTimeMs: number
  /** The last transaction before its end that has written a lasting znode at or below the path, or 0. */
  lastWriteZxid: bigint
  /** Leaves out the znodes that the logs show to be ephemeral. */
  znodeCount: number
  /** The deepest path that has all of its znodes at or below it. */
  commonPath: ByteString
  /** The highest znode that it has removed, if that is the path or one of its ancestors. */
  removedTop?: ByteString
  /** Of the path's lasting children that it has deleted: the oldest one's creation, and the last one's deletion. */
  children?: { oldestCzxid: bigint; lastZxid: bigint }
  /** False if the logs begin so shortly before it that they may lack its beginning. */
  readonly isStartKnown: boolean
}

export interface DeletionHistory {
  /** In the order of their beginnings. */
  readonly deletions: readonly Deletion[]
  /** The time of the first transaction that was read. */
  readonly firstTimeMs: number | undefined
  readonly lastZxid: bigint
  /** The logs have no gap from this transaction on. */
  readonly unbrokenFrom: bigint | undefined
}

/** Returns the changes that have taken effect. If one part of a multi fails, none does. */
export function listAppliedChanges({ change }: Transaction): readonly TxnBody[] {
  if (change.kind !== 'multi') return [change]
  return change.subChanges.some(({ kind }) => kind === 'error') ? [] : change.subChanges
}

/** Leaves out a znode that is created and deleted in one multi, as a restore does to raise a sequence counter. */
function listVisibleChanges(transaction: Transaction): readonly TxnBody[] {
  const changes = listAppliedChanges(transaction)
  if (changes.length < 2) return changes

  const visible = new Set(changes)
  const creationByPath = new Map<ByteString, TxnBody>()
  for (const change of changes) {
    if (change.kind === 'create') creationByPath.set(change.path.latin1(), change)
    const creation = change.kind === 'delete' && creationByPath.get(change.path.latin1())
    if (!creation) continue
    visible.delete(creation)
    visible.delete(change)
  }
  return [...visible]
}

/** Calls `onTransaction` once for each zxid, in order. Gaps and damage are the caller's business. */
export async function forEachLoggedTransaction(
  files: ZookeeperDataFiles,
  logs: readonly LogFileInfo[],
  onTransaction: (transaction: Transaction) => 'stop' | undefined,
): Promise<void> {
  let lastZxid = -1n
  for (const { file } of logs) {
    for await (const part of decodeTransactionLog(files.open(file))) {
      if (part.kind !== 'records') continue
      for (const { transaction } of part.records) {
        if (transaction.zxid <= lastZxid) continue
        lastZxid = transaction.zxid
        if (onTransaction(transaction) === 'stop') return
      }
    }
  }
}

export async function findDeletions(
  files: ZookeeperDataFiles,
  logs: readonly LogFileInfo[],
  path: ByteString,
): Promise<DeletionHistory> {
  const finder = new DeletionFinder(path)
  await forEachLoggedTransaction(files, logs, transaction => void finder.see(transaction))
  return finder.result()
}

function findCommonPath(commonPath: ByteString, path: ByteString): ByteString {
  let ancestor = commonPath
  while (!isAtOrBelow(path, ancestor)) ancestor = getParentZnodePath(ancestor)
  return ancestor
}

class DeletionFinder {
  readonly #path: ByteString
  readonly #deletions: Deletion[] = []
  readonly #latestBySession = new Map<bigint, Deletion>()
  /** The ephemeral znodes below the path that the logs have created. */
  readonly #ephemeralsBySession = new Map<bigint, Set<ByteString>>()
  readonly #ephemerals = new Set<ByteString>()
  /** The other children of the path that the logs have created. */
  readonly #czxidByChild = new Map<ByteString, bigint>()
  /** The sessions that have begun since the last gap. */
  readonly #newSessions = new Set<bigint>()
  #unbroken: { readonly zxid: bigint; readonly timeMs: number } | undefined
  #firstTimeMs: number | undefined
  #lastZxid = 0n
  #lastWriteZxid = 0n

  constructor(path: ByteString) {
    this.#path = path
  }

  see(transaction: Transaction): void {
    const { zxid, time } = transaction
    if (!this.#unbroken || !isNextZxid(this.#lastZxid, zxid)) {
      this.#unbroken = { zxid, timeMs: time }
      this.#newSessions.clear()
    }
    this.#firstTimeMs ??= time
    this.#lastZxid = zxid

    for (const change of listVisibleChanges(transaction)) {
      if (change.kind === 'createSession') this.#newSessions.add(transaction.session)
      else if (change.kind === 'closeSession') this.#endSession(transaction.session)
      else if (change.kind === 'delete') this.#seeDelete(transaction, change.path.latin1())
      else if ('path' in change) this.#seeWrite(transaction, change, change.path.latin1())
    }
  }

  result(): DeletionHistory {
    return {
      deletions: this.#deletions,
      firstTimeMs: this.#firstTimeMs,
      lastZxid: this.#lastZxid,
      unbrokenFrom: this.#unbroken?.zxid,
    }
  }

  #isInside(path: ByteString): boolean {
    return isAtOrBelow(path, this.#path) && isApplicationPath(path, '')
  }

  #endSession(session: bigint): void {
    for (const path of this.#ephemeralsBySession.get(session) ?? []) this.#ephemerals.delete(path)
    this.#ephemeralsBySession.delete(session)
    this.#newSessions.delete(session)
    this.#latestBySession.delete(session)
  }

  #seeWrite({ zxid, session }: Transaction, change: TxnBody, path: ByteString): void {
    if (!this.#isInside(path)) return

    if (change.kind === 'create' && change.lifetime.kind === 'ephemeral') {
      this.#ephemerals.add(path)
      this.#ephemeralsBySession.getOrInsertComputed(session, () => new Set()).add(path)
    } else if (change.kind === 'create' && getParentZnodePath(path) === this.#path) {
      this.#czxidByChild.set(path, zxid)
    }
    if (!this.#ephemerals.has(path)) this.#lastWriteZxid = zxid
  }

  #seeDelete(transaction: Transaction, path: ByteString): void {
    const { session, zxid, time } = transaction
    const czxid = this.#czxidByChild.get(path) ?? 0n
    this.#czxidByChild.delete(path)
    if (this.#forgetEphemeral(session, path) || session === serverSession) return

    const latest = this.#latestBySession.get(session)
    const ongoing = latest && time - latest.lastTimeMs <= maxGapInDeletionMs ? latest : undefined
    if (!this.#isInside(path)) {
      if (ongoing && isAtOrBelow(this.#path, path)) ongoing.removedTop = path
      return
    }

    const deletion = ongoing ?? this.#begin(transaction, path)
    deletion.lastZxid = zxid
    deletion.lastTimeMs = time
    deletion.znodeCount++
    deletion.commonPath = findCommonPath(deletion.commonPath, path)
    deletion.lastWriteZxid = this.#lastWriteZxid

    if (path === this.#path) deletion.removedTop ??= path
    else if (getParentZnodePath(path) === this.#path) {
      const oldestCzxid = minZxid(deletion.children?.oldestCzxid ?? czxid, czxid)
      deletion.children = { oldestCzxid, lastZxid: zxid }
    }
  }

  /** Returns true if the znode was ephemeral. Any session may delete it, not only its owner. */
  #forgetEphemeral(session: bigint, path: ByteString): boolean {
    if (!this.#ephemerals.delete(path)) return false
    if (this.#ephemeralsBySession.get(session)?.delete(path)) return true
    for (const paths of this.#ephemeralsBySession.values()) paths.delete(path)
    return true
  }

  #begin({ session, zxid, time }: Transaction, path: ByteString): Deletion {
    const hasEarlierLogs = time - (this.#unbroken?.timeMs ?? time) > maxGapInDeletionMs
    const deletion: Deletion = {
      session,
      firstZxid: zxid,
      firstTimeMs: time,
      lastZxid: zxid,
      lastTimeMs: time,
      lastWriteZxid: 0n,
      znodeCount: 0,
      commonPath: path,
      isStartKnown: hasEarlierLogs || this.#newSessions.has(session),
    }
    this.#deletions.push(deletion)
    this.#latestBySession.set(session, deletion)
    return deletion
  }
}
