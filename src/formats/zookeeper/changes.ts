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

  const gapFinder = new GapFinder()
  for (const { file } of logs) {
    for await (const decodedLogPart of decodeTransactionLog(files.open(file))) {
      if (decodedLogPart.kind === 'end') {
        yield* gapFinder.seeEndOfLog(file, decodedLogPart.logEnd)
        continue
      }

      for (const { offset, transaction } of decodedLogPart.records) {
        const { zxid } = transaction
        if (gapFinder.hasPassed(zxid)) continue
        if (upToZxid !== undefined && zxid > upToZxid) return

        for (const trouble of gapFinder.seeTransaction(file, offset, zxid)) yield trouble
        for (const change of effects(transaction, transaction.change, ephemeralIndex)) yield { kind: 'change', change }
      }
    }
  }
}

const noTrouble: readonly ChangeLogEntry[] = []

/** Follows the zxids from log to log, and returns the points at which transactions are missing or unreadable. */
class GapFinder {
  #lastZxid: bigint | undefined
  /** The end of the previous log, until a transaction has followed it. */
  #previousEnd: { readonly file: string; readonly end: LogEnd } | undefined

  /** Logs may overlap, so a transaction can come a second time. */
  hasPassed(zxid: bigint): boolean {
    return this.#lastZxid !== undefined && zxid <= this.#lastZxid
  }

  seeEndOfLog(file: string, end: LogEnd): readonly ChangeLogEntry[] {
    this.#previousEnd = { file, end }
    // A copy may normally end with half a record, so report only real damage.
    return end.kind === 'damaged' ? [problem(file, end)] : noTrouble
  }

  seeTransaction(file: string, offset: number, zxid: bigint): readonly ChangeLogEntry[] {
    const lastZxid = this.#lastZxid
    const previous = this.#previousEnd
    this.#lastZxid = zxid
    this.#previousEnd = undefined
    if (lastZxid === undefined || isNextZxid(lastZxid, zxid)) return noTrouble

    const gap = problem(file, {
      offset,
      expected: `transaction ${formatHex(lastZxid + 1n)}`,
      observed: formatHex(zxid),
    })
    // A log that broke off just before the gap is its likely cause, so its end is reported after all.
    if (previous?.end.kind === 'torn' || previous?.end.kind === 'hole')
      return [problem(previous.file, previous.end), gap]
    return [gap]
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
      // If one part failed, the whole multi had no effect.
      if (txnBody.subChanges.some(subChange => subChange.kind === 'error')) return
      for (const subChange of txnBody.subChanges) yield* effects(transaction, subChange, ephemerals)
      return
    case 'check':
    case 'error':
      return
  }
}

/** Converts a path to its key in the tree. Clients call the root "/"; the tree keeps it under the empty path. */
const keyOf = (pathBytes: ByteSpan): string => (pathBytes.length === 1 ? '' : pathBytes.latin1())

/** Adds the ephemerals that are older than the first log to the index, from the oldest intact snapshot. */
async function ownersBefore(
  firstLogZxid: bigint,
  snapshotFiles: readonly SnapshotFileInfo[],
  dataFiles: ZookeeperDataFiles,
  ephemeralIndex: OwnedPaths,
): Promise<void> {
  for (const snapshotFile of snapshotFiles) {
    const owners = await readOwners(dataFiles, snapshotFile, firstLogZxid)
    if (!owners) continue
    for (const [ephemeralPath, ownerSessionId] of owners) ephemeralIndex.add(ephemeralPath, ownerSessionId)
    return
  }
}

/** Lists the snapshot's ephemerals that were created before `beforeZxid`. Returns undefined if it is damaged. */
async function readOwners(
  dataFiles: ZookeeperDataFiles,
  { file, compression }: SnapshotFileInfo,
  beforeZxid: bigint,
): Promise<readonly [path: string, session: bigint][] | undefined> {
  const owners: [path: string, session: bigint][] = []
  try {
    for await (const snapshotPart of decodeSnapshot(decompressSnapshot(dataFiles.open(file), compression))) {
      if (snapshotPart.kind !== 'znodes') continue
      for (const znode of snapshotPart.znodes) {
        if (!znode.isOwned) continue
        const { czxid, ephemeralOwner } = znode.stat
        if (czxid < beforeZxid) owners.push([znode.key, ephemeralOwner])
      }
    }
    return owners
  } catch (error) {
    if (!(error instanceof DamagedFileError)) throw error
    return undefined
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
