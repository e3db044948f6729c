// The interface of all stores. Directories and S3 pass the same suite of tests.

import { OperationError } from '../base/errors.ts'
import type { Suggestion } from '../base/text/suggestion.ts'

/** The size and SHA-256 (lower-case hex) of an object. */
export interface SizeAndDigest {
  readonly bytes: number
  readonly sha256: string
}

/** A range from byte `from` up to, but not including, `to` or the end of the object. */
export interface ByteRange {
  readonly from: number
  readonly to?: number
}

export interface ListedObject {
  readonly key: string
  readonly bytes: number
  readonly modifiedAt: Date
  /**
   * True if the object is in a storage class that requires retrieval before reading. It may already have been
   * retrieved.
   */
  readonly isInArchive?: true
  /** It stands for the folder of a backup that this account may not list. */
  readonly isClosedFolder?: true
}

export const isArchiveStorageClass = (storageClass: string | undefined): boolean =>
  storageClass === 'GLACIER' || storageClass === 'DEEP_ARCHIVE'

/**
 * The date until which an object is locked. `held`: until a legal hold is lifted. `unknown`: we are not allowed to ask.
 * Undefined: the object is not locked, or does not exist.
 */
export type ObjectLockStatus = Date | 'held' | 'unknown' | undefined

interface OldVersions {
  /** True if everything deleted from now on stays as an old version. */
  readonly keepsAllVersions: boolean
  /** True if versioning is suspended, so that only objects written before the suspension stay. */
  readonly isSuspended?: true
  readonly message: string
}

/** A partial upload left by a killed put. `list` and `get` don't see it, but it takes up space. */
interface Unfinished {
  readonly key: string
  /** The time of the last write to the upload. */
  readonly since: Date
  /** Removes the upload. Does nothing if it no longer exists. */
  discard(): Promise<void>
}

/**
 * Keys are paths (`a/b/c`), and no key is the folder of another. Methods throw only `StoreError`,
 * or the error of the caller's own stream.
 */
export interface Store {
  readonly where: string
  /**
   * Writes an object, and replaces `objectKey` only once the last byte is safely stored. Uses bounded memory. After a
   * network error the object may exist anyway, and is then complete.
   */
  put(objectKey: string, objectStream: AsyncIterable<Uint8Array>): Promise<SizeAndDigest>
  /** A missing object throws `not-found` here; a truncated body throws while it is read. */
  get(objectKey: string, byteRange?: ByteRange): Promise<AsyncIterable<Uint8Array>>
  /** All keys that begin with `keyPrefix`, in the order of their UTF-8 bytes; SeaweedFS sorts folder by folder. */
  list(keyPrefix: string): AsyncIterable<ListedObject>
  /** Deletes the keys, in any order. A missing key is not an error. */
  delete(objectKeys: readonly string[]): Promise<void>
  /**
   * Creates an object unless it exists. Among racing writers exactly one gets `created`, unless `check` reports
   * otherwise.
   */
  createExclusive(objectKey: string, objectContent: Uint8Array): Promise<'created' | 'exists'>
  /** Returns until when the store protects the object from deletion (Object Lock). */
  keptUntil(objectKey: string): Promise<ObjectLockStatus>
  /** Describes what remains of deleted objects, such as old versions. Undefined if nothing does. */
  staysAfterRemoval(): Promise<OldVersions | undefined>
  /**
   * Lists the partial uploads under `keyPrefix`, if the store supports that. Active uploads look like abandoned ones,
   * so use `since` to decide.
   */
  unfinished(keyPrefix: string): AsyncIterable<Unfinished>
  /**
   * Writes, reads and removes a small object. Throws if the store can't hold backups.
   * Returns a sentence for each guarantee of this interface that the store lacks.
   */
  check(): Promise<readonly string[]>
  /** Throws if this host has no credentials for the store. Does not contact the server. */
  requireCredentials?(): Promise<void>
}

export type StoreErrorKind =
  | 'not-found' // The object does not exist.
  | 'no-such-place' // The directory or bucket does not exist.
  | 'denied' // The credentials or permissions are wrong.
  | 'archived' // The object must be retrieved from Glacier first.
  | 'no-space'
  | 'unreachable'
  | 'busy' // The server still asks us to slow down after we did.
  | 'damaged' // The data that came back differs from what was expected.
  | 'unsupported' // The server or file system lacks a feature that we need.
  | 'bad-key' // The key itself is not usable.
  | 'other'

/** An error of a store. It says what happened, where, and what to do. */
export class StoreError extends OperationError {
  readonly kind: StoreErrorKind
  readonly suggestion: Suggestion | undefined

  constructor(
    errorKind: StoreErrorKind,
    storeLocation: string,
    message: string,
    remedyAndCause: { suggestion?: Suggestion; cause?: unknown } = {},
  ) {
    super(`${storeLocation}: ${message}`, { cause: remedyAndCause.cause })
    this.name = 'StoreError'
    this.kind = errorKind
    this.suggestion = remedyAndCause.suggestion
  }

  get logText(): string {
    return this.kind
  }
}

export function isObjectNotFoundError(error: unknown): error is StoreError {
  return error instanceof StoreError && error.kind === 'not-found'
}

export const isObjectArchivedError = (error: unknown): boolean =>
  error instanceof StoreError && error.kind === 'archived'

/** False if the whole store is away, so that other objects would fail too. */
export const isFaultOfOneObject = (error: unknown): error is StoreError =>
  error instanceof StoreError && !['unreachable', 'busy', 'no-such-place'].includes(error.kind)

/** The name prefix of unfinished files in a directory store. No key may contain it. */
export const unfinishedFilePrefix = '.dcosctl-part-'

/**
 * Refuses keys that not every store can hold. S3 takes 1024 bytes, prefix included.
 * @throws StoreError `bad-key`
 */
export function assertValidStoreKey(storeLocation: string, objectKey: string): void {
  const keyProblem = findKeyProblem(objectKey)
  if (keyProblem !== undefined)
    throw new StoreError('bad-key', storeLocation, `can't keep anything at ${JSON.stringify(objectKey)}: ${keyProblem}`)
}

function findKeyProblem(objectKey: string): string | undefined {
  if (Buffer.byteLength(objectKey) > 900) return 'longer than 900 bytes'
  if (!objectKey.isWellFormed()) return 'not well-formed Unicode'
  for (const keySegment of objectKey.split('/')) {
    if (keySegment === '') return 'a part of it is empty'
    if (keySegment === '.' || keySegment === '..') return `"${keySegment}" leads elsewhere`
    if (Buffer.byteLength(keySegment) > 200) return 'a part is longer than 200 bytes'
    if (keySegment.startsWith(unfinishedFilePrefix)) return `"${unfinishedFilePrefix}" marks unfinished files`
    if (/\p{Cc}/u.test(keySegment)) return 'it has control characters'
  }
  return undefined
}

/** True if a small JSON record beside a backup is missing, archived, damaged or too large. */
export const isUnreadableRecordError = (error: unknown): boolean =>
  isObjectNotFoundError(error) ||
  isObjectArchivedError(error) ||
  error instanceof SyntaxError ||
  error instanceof RangeError
