// Lists every change in ZooKeeper's logs, oldest first.

import type { ByteSpan } from './byte-range.ts'
import { decompressSnapshot } from './check-snapshot.ts'
import { isNextZxid, parseDataFileNames, type SnapshotFileInfo } from './choose-files.ts'
import { DamagedFileError, type DamageNote, formatHex } from './damage.ts'
import type { ZookeeperDataFiles } from './data-files.ts'
import { decodeSnapshot } from './snapshot.ts'
import type { Transaction, TxnBody } from './transaction.ts'
import { decodeTransactionLog, type LogEnd } from './transaction-log.ts'

export interface LoggedChange {
  readonly zxid: bigint
  /** The time in ms, by the leader's clock. */
  readonly time: number
  readonly session: bigint
  readonly op: 'create' | 'setData' | 'setAcl' | 'delete' | 'createSession' | 'closeSession'
  /** The path, with one character per byte. Undefined for session operations. */
  readonly path: string | undefined
  /** The new data version after setData, or the new ACL version after setAcl. */
  readonly version?: number
  readonly bytes?: number
  readonly ephemeral?: true
  /** The znode was deleted because its session ended. */
  readonly sessionEnded?: true
}

/**
 * A change or, with `trouble`, a point at which transactions are missing or unreadable. The changes continue after that
 * point.
 */
export type ChangeLogEntry =
  { readonly kind: 'change'; readonly change: LoggedChange } | { readonly kind: 'trouble'; readonly damage: DamageNote }

/**
 * Yields every change, leaving out failed requests. ZooKeeper 3.4 does not log which ephemerals were deleted with a
 * session, so they are tracked from their creation, or from the oldest intact snapshot.
 */
export async function* readLoggedChanges(files: ZookeeperDataFiles, upToZxid?: bigint): AsyncGenerator<ChangeLogEntry> {
  const { snapshots, logs } = parseDataFileNames(files.names)
  const ephemeralIndex = new OwnedPaths()
  await ownersBefore(logs[0]?.zxid ?? 0n, snapshots, files, ephemeralIndex)
  let lastZxid: bigint | undefined
  let prevEnd: { readonly file: string; readonly end: LogEnd } | undefined
  for (const log of logs) {
    for await (const decodedLogPart of decodeTransactionLog(files.open(log.file))) {
      if (decodedLogPart.kind === 'end') {
        prevEnd = { file: log.file, end: decodedLogPart.logEnd }
        // A copy may normally end with half a record, so report only real damage.
        if (decodedLogPart.logEnd.kind === 'damaged') yield problem(log.file, decodedLogPart.logEnd)
        continue
      }
      for (const { offset, transaction } of decodedLogPart.records) {
        const { zxid } = transaction
        if (lastZxid !== undefined && zxid <= lastZxid) continue
        if (upToZxid !== undefined && zxid > upToZxid) return
        if (lastZxid !== undefined && !isNextZxid(lastZxid, zxid)) {
          if (prevEnd?.end.kind === 'torn' || prevEnd?.end.kind === 'hole') yield problem(prevEnd.file, prevEnd.end)
          yield problem(log.file, {
            offset,
            expected: `transaction ${formatHex(lastZxid + 1n)}`,
            observed: formatHex(zxid),
          })
        }
        lastZxid = zxid
        prevEnd = undefined
        for (const change of effects(transaction, transaction.change, ephemeralIndex)) yield { kind: 'change', change }
      }
    }
  }
}

const problem = (
  file: string,
  { offset, expected: expectedText, observed }: Omit<DamageNote, 'file'>,
): ChangeLogEntry => ({
  kind: 'trouble',
  damage: { file, offset, expected: expectedText, observed },
})

function* effects(transaction: Transaction, txnBody: TxnBody, ephemerals: OwnedPaths): Generator<LoggedChange> {
  const { zxid, time, session } = transaction
  const common = { zxid, time, session }
  switch (txnBody.kind) {
    case 'create': {
      const path = txnBody.path.latin1()
      const isEphemeral = txnBody.lifetime.kind === 'ephemeral'
      if (isEphemeral) ephemerals.add(path, session)
      const dataLength = txnBody.data?.length ?? 0
      yield { ...common, op: 'create', path, bytes: dataLength, ...(isEphemeral ? { ephemeral: isEphemeral } : {}) }
      return
    }
    case 'delete': {
      const deletedZnodePath = txnBody.path.latin1()
      ephemerals.remove(deletedZnodePath)
      yield { ...common, op: 'delete', path: deletedZnodePath }
      return
    }
    case 'setData': {
      const { version, data } = txnBody
      yield { ...common, op: 'setData', path: keyOf(txnBody.path), version, bytes: data?.length ?? 0 }
      return
    }
    case 'setAcl':
      yield { ...common, op: 'setAcl', path: keyOf(txnBody.path), version: txnBody.version }
      return
    case 'createSession':
      yield { ...common, op: 'createSession', path: undefined }
      return
    case 'closeSession': {
      const ephemeralPaths = new Set([...(txnBody.paths ?? []).map(path => path.latin1()), ...ephemerals.of(session)])
      for (const ephemeralPath of ephemeralPaths) {
        ephemerals.remove(ephemeralPath)
        yield { ...common, op: 'delete', path: ephemeralPath, ephemeral: true, sessionEnded: true }
      }
      yield { ...common, op: 'closeSession', path: undefined }
      return
    }
    case 'multi':
      if (txnBody.subChanges.some(subChange => subChange.kind === 'error')) return // If one part failed, the whole multi had no effect.
      for (const subChange of txnBody.subChanges) yield* effects(transaction, subChange, ephemerals)
      return
    case 'check':
    case 'error':
      return
  }
}

/** Converts a path to its key in the tree. Clients call the root "/"; the tree keeps it under the empty path. */
const keyOf = (pathBytes: ByteSpan): string => (pathBytes.length === 1 ? '' : pathBytes.latin1())

/** Finds ephemerals that are older than the first log. */
async function ownersBefore(
  firstLogZxid: bigint,
  snapshotFiles: readonly SnapshotFileInfo[],
  dataFiles: ZookeeperDataFiles,
  ephemeralIndex: OwnedPaths,
): Promise<void> {
  for (const { file: fileName, compression } of snapshotFiles) {
    const pathAndOwnerPairs: [path: string, session: bigint][] = []
    try {
      for await (const snapshotPart of decodeSnapshot(decompressSnapshot(dataFiles.open(fileName), compression))) {
        if (snapshotPart.kind !== 'znodes') continue
        for (const znode of snapshotPart.znodes) {
          if (!znode.isOwned) continue
          const { czxid, ephemeralOwner } = znode.stat
          if (czxid < firstLogZxid) pathAndOwnerPairs.push([znode.key, ephemeralOwner])
        }
      }
    } catch (error) {
      if (!(error instanceof DamagedFileError)) throw error
      continue
    }
    for (const [ephemeralPath, ownerSessionId] of pathAndOwnerPairs) ephemeralIndex.add(ephemeralPath, ownerSessionId)
    return
  }
}

class OwnedPaths {
  readonly #sessionByPath = new Map<string, bigint>()
  readonly #pathsBySession = new Map<bigint, Set<string>>()

  add(ephemeralPath: string, sessionId: bigint): void {
    this.#sessionByPath.set(ephemeralPath, sessionId)
    const sessionPaths = this.#pathsBySession.get(sessionId) ?? new Set()
    this.#pathsBySession.set(sessionId, sessionPaths.add(ephemeralPath))
  }

  of(sessionId: bigint): ReadonlySet<string> {
    return this.#pathsBySession.get(sessionId) ?? new Set()
  }

  remove(ephemeralPath: string): void {
    const ownerSessionId = this.#sessionByPath.get(ephemeralPath)
    if (ownerSessionId === undefined) return
    this.#sessionByPath.delete(ephemeralPath)
    const sessionPaths = this.#pathsBySession.get(ownerSessionId)
    sessionPaths?.delete(ephemeralPath)
    if (sessionPaths?.size === 0) this.#pathsBySession.delete(ownerSessionId)
  }
}
