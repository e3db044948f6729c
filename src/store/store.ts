// The interface of all stores. Directories and S3 pass the same suite of tests.
import { Failed } from '../base/errors.ts'

/** The size and SHA-256 (lower-case hex) of an object. */
export interface Stored {
  readonly bytes: number
  readonly sha256: string
}

/** From byte `from` up to, but not including, `to` or the end. */
export interface ByteRange {
  readonly from: number
  readonly to?: number
}

export interface Listed {
  readonly key: string
  readonly bytes: number
  readonly modified: Date
  /** In a storage class from which it must be retrieved before it can be read. That may have been done. */
  readonly isInArchive?: true
}

export const isArchiveClass = (name: string | undefined): boolean => name === 'GLACIER' || name === 'DEEP_ARCHIVE'

/** `held`: until a legal hold is lifted. `unknown`: we may not ask. Undefined: not protected, or not there. */
export type KeptUntil = Date | 'held' | 'unknown' | undefined

interface OldVersions {
  /** Whatever is deleted from now on stays as an old version. */
  readonly isCertain: boolean
  /** Only what was written before the suspension does. */
  readonly isSuspended?: true
  readonly says: string
}

/** Left by a killed put. `list` and `get` don't see it, but it takes up space. */
interface Unfinished {
  readonly key: string
  /** The last write to it. */
  readonly since: Date
  /** Does nothing if it no longer exists. */
  discard(): Promise<void>
}

/**
 * Keys are paths (`a/b/c`), and no key is the folder of another. Methods throw only `StoreError`,
 * or the error of the caller's own stream.
 */
export interface Store {
  readonly where: string
  /**
   * Replaces `key` when the last byte is safe, never earlier. Uses a bounded amount of memory.
   * After a network error the object may exist all the same, and is then complete.
   */
  put(key: string, body: AsyncIterable<Uint8Array>): Promise<Stored>
  /** A missing object throws `not-found` here; a truncated body throws while it is read. */
  get(key: string, range?: ByteRange): Promise<AsyncIterable<Uint8Array>>
  /** All keys that begin with `prefix`, in the order of their UTF-8 bytes; SeaweedFS sorts folder by folder. */
  list(prefix: string): AsyncIterable<Listed>
  /** In any order. A missing key is not an error. */
  delete(keys: readonly string[]): Promise<void>
  /** Of several racing writers exactly one gets `created`, unless `check` reports otherwise. */
  createExclusive(key: string, bytes: Uint8Array): Promise<'created' | 'exists'>
  /** Until when the store protects the object (Object Lock). */
  keptUntil(key: string): Promise<KeptUntil>
  /** What remains of removed objects, such as old versions; undefined if nothing. */
  staysAfterRemoval(): Promise<OldVersions | undefined>
  /** What killed puts left under `prefix`, if the store tells. Active ones look the same: use `since` to decide. */
  unfinished(prefix: string): AsyncIterable<Unfinished>
  /**
   * Writes, reads and removes a small object. Throws if the store can't hold backups.
   * Returns a sentence for each guarantee of this interface that the store lacks.
   */
  check(): Promise<readonly string[]>
  /** Throws if this host has none. Does not ask the server. */
  requireCredentials?(): Promise<void>
}

export type StoreTrouble =
  | 'not-found' // no such object
  | 'no-such-place' // no such directory or bucket
  | 'denied' // credentials or permissions
  | 'archived' // it must be retrieved from Glacier first
  | 'no-space'
  | 'unreachable'
  | 'busy' // the server asks to slow down, and we did
  | 'damaged' // what came back is not what was promised
  | 'unsupported' // this server or file system lacks something we need
  | 'bad-key' // the key itself can't be used
  | 'other'

/** Says what happened, where, and what to do. */
export class StoreError extends Failed {
  readonly trouble: StoreTrouble
  readonly remedy: string | undefined

  constructor(trouble: StoreTrouble, where: string, message: string, more: { remedy?: string; cause?: unknown } = {}) {
    super(`${where}: ${message}`, { cause: more.cause })
    this.name = 'StoreError'
    this.trouble = trouble
    this.remedy = more.remedy
  }

  get logText(): string {
    return this.trouble
  }
}

export function isNotFound(error: unknown): error is StoreError {
  return error instanceof StoreError && error.trouble === 'not-found'
}

export const isArchived = (error: unknown): boolean => error instanceof StoreError && error.trouble === 'archived'

/** Begins the names of unfinished files in a directory store, so no key may contain it. */
export const unfinishedMark = '.dcosctl-part-'

/**
 * Refuses keys that not every store can hold. S3 takes 1024 bytes, prefix included.
 * @throws StoreError `bad-key`
 */
export function checkKey(where: string, key: string): void {
  const why = whyBadKey(key)
  if (why !== undefined) throw new StoreError('bad-key', where, `can't keep anything at ${JSON.stringify(key)}: ${why}`)
}

function whyBadKey(key: string): string | undefined {
  if (Buffer.byteLength(key) > 900) return 'longer than 900 bytes'
  if (!key.isWellFormed()) return 'not well-formed Unicode'
  for (const part of key.split('/')) {
    if (part === '') return 'a part of it is empty'
    if (part === '.' || part === '..') return `"${part}" leads elsewhere`
    if (Buffer.byteLength(part) > 200) return 'a part is longer than 200 bytes'
    if (part.startsWith(unfinishedMark)) return `"${unfinishedMark}" marks unfinished files`
    if (/\p{Cc}/u.test(part)) return 'it has control characters'
  }
  return undefined
}
