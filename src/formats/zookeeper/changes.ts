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
  | { readonly kind: 'change'; readonly change: LoggedChange }
  | { readonly kind: 'trouble'; readonly damage: DamageNote }

/**
 * Yields every change, leaving out failed requests. ZooKeeper 3.4 does not log which ephemerals were deleted with a
 * session, so they are tracked from their creation, or from the oldest intact snapshot.
 */
export async function* readLoggedChanges(files: ZookeeperDataFiles, upToZxid?: bigint): AsyncGenerator<ChangeLogEntry> {
  const { snapshots, logs } = parseDataFileNames(files.names)
  const ephemeralOwners = new OwnedPaths()
  await ownersBefore(logs[0]?.zxid ?? 0n, snapshots, files, ephemeralOwners)
  let lastZxid: bigint | undefined
  let logEnd: { readonly file: string; readonly end: LogEnd } | undefined
  for (const log of logs) {
    for await (const logPart of decodeTransactionLog(files.open(log.file))) {
      if (logPart.kind === 'end') {
        logEnd = { file: log.file, end: logPart.logEnd }
        // A copy may normally end with half a record, so report only real damage.
        if (logPart.logEnd.kind === 'damaged') yield problem(log.file, logPart.logEnd)
        continue
      }
      for (const { offset, transaction } of logPart.records) {
        const { zxid } = transaction
        if (lastZxid !== undefined && zxid <= lastZxid) continue
        if (upToZxid !== undefined && zxid > upToZxid) return
        if (lastZxid !== undefined && !isNextZxid(lastZxid, zxid)) {
          if (logEnd?.end.kind === 'torn' || logEnd?.end.kind === 'hole') yield problem(logEnd.file, logEnd.end)
          yield problem(log.file, { offset, expected: `transaction ${formatHex(lastZxid + 1n)}`, saw: formatHex(zxid) })
        }
        lastZxid = zxid
        logEnd = undefined
        for (const change of effects(transaction, transaction.change, ephemeralOwners)) yield { kind: 'change', change }
      }
    }
  }
}

const problem = (file: string, { offset, expected, saw }: Omit<DamageNote, 'file'>): ChangeLogEntry => ({
  kind: 'trouble',
  damage: { file, offset, expected, saw },
})

function* effects(transaction: Transaction, change: TxnBody, ownedPaths: OwnedPaths): Generator<LoggedChange> {
  const { zxid, time, session } = transaction
  const txnFields = { zxid, time, session }
  switch (change.kind) {
    case 'create': {
      const path = change.path.latin1()
      const isEphemeral = change.lifetime.kind === 'ephemeral'
      if (isEphemeral) ownedPaths.add(path, session)
      const dataBytes = change.data?.length ?? 0
      yield { ...txnFields, op: 'create', path, bytes: dataBytes, ...(isEphemeral ? { ephemeral: isEphemeral } : {}) }
      return
    }
    case 'delete': {
      const path = change.path.latin1()
      ownedPaths.remove(path)
      yield { ...txnFields, op: 'delete', path }
      return
    }
    case 'setData': {
      const { version, data } = change
      yield { ...txnFields, op: 'setData', path: keyOf(change.path), version, bytes: data?.length ?? 0 }
      return
    }
    case 'setAcl':
      yield { ...txnFields, op: 'setAcl', path: keyOf(change.path), version: change.version }
      return
    case 'createSession':
      yield { ...txnFields, op: 'createSession', path: undefined }
      return
    case 'closeSession': {
      const ephemeralPaths = new Set([...(change.paths ?? []).map(path => path.latin1()), ...ownedPaths.of(session)])
      for (const path of ephemeralPaths) {
        ownedPaths.remove(path)
        yield { ...txnFields, op: 'delete', path, ephemeral: true, sessionEnded: true }
      }
      yield { ...txnFields, op: 'closeSession', path: undefined }
      return
    }
    case 'multi':
      if (change.subChanges.some(subChange => subChange.kind === 'error')) return // If one part failed, the whole multi had no effect.
      for (const subChange of change.subChanges) yield* effects(transaction, subChange, ownedPaths)
      return
    case 'check':
    case 'error':
      return
  }
}

/** Converts a path to its key in the tree. Clients call the root "/"; the tree keeps it under the empty path. */
const keyOf = (path: ByteSpan): string => (path.length === 1 ? '' : path.latin1())

/** Finds ephemerals that are older than the first log. */
async function ownersBefore(
  firstZxid: bigint,
  snapshots: readonly SnapshotFileInfo[],
  dataFiles: ZookeeperDataFiles,
  ephemeralOwners: OwnedPaths,
): Promise<void> {
  for (const { file, compression } of snapshots) {
    const ephemerals: [path: string, session: bigint][] = []
    try {
      for await (const snapshotPart of decodeSnapshot(decompressSnapshot(dataFiles.open(file), compression))) {
        if (snapshotPart.kind !== 'znodes') continue
        for (const znode of snapshotPart.znodes) {
          if (!znode.isOwned) continue
          const { czxid, ephemeralOwner } = znode.stat
          if (czxid < firstZxid) ephemerals.push([znode.key, ephemeralOwner])
        }
      }
    } catch (error) {
      if (!(error instanceof DamagedFileError)) throw error
      continue
    }
    for (const [path, ownerSession] of ephemerals) ephemeralOwners.add(path, ownerSession)
    return
  }
}

class OwnedPaths {
  readonly #sessionByPath = new Map<string, bigint>()
  readonly #pathsBySession = new Map<bigint, Set<string>>()

  add(path: string, session: bigint): void {
    this.#sessionByPath.set(path, session)
    const sessionPaths = this.#pathsBySession.get(session) ?? new Set()
    this.#pathsBySession.set(session, sessionPaths.add(path))
  }

  of(session: bigint): ReadonlySet<string> {
    return this.#pathsBySession.get(session) ?? new Set()
  }

  remove(path: string): void {
    const session = this.#sessionByPath.get(path)
    if (session === undefined) return
    this.#sessionByPath.delete(path)
    const sessionPaths = this.#pathsBySession.get(session)
    sessionPaths?.delete(path)
    if (sessionPaths?.size === 0) this.#pathsBySession.delete(session)
  }
}
