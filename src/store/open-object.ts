// Reads, decrypts and decompresses one object of a backup, and verifies its digests.

import { errorMessage, OperationError } from '../base/errors.ts'
import { suggest } from '../base/text/suggestion.ts'
import { createMeasuredStream, limitStreamSize } from './bytes.ts'
import { decompressStream } from './compress.ts'
import type { BackupObject } from './manifest.ts'
import { type Store, StoreError } from './store.ts'

export type DecryptStream = (encryptedStream: AsyncIterable<Uint8Array>) => AsyncIterable<Uint8Array>

/**
 * Thrown if an object is encrypted for other keys. Damage at its start looks the same, and only the digest tells the
 * two apart.
 */
export class WrongIdentityError extends OperationError {
  override readonly name = 'WrongIdentityError'
  /** The backup's name, if the reader knows it. */
  backup: string | undefined
}

export interface StoredBackupLocation {
  readonly store: Store
  readonly cluster: string
  readonly backup: string
}

/**
 * Streams an object's plain bytes. Read to the end, because the digests are compared only then.
 * @throws WrongIdentityError, or StoreError `damaged` if the bytes differ from the manifest
 */
export async function* readBackupObject(
  { store, cluster, backup: backupName }: StoredBackupLocation,
  object: BackupObject,
  decrypt: DecryptStream | undefined,
): AsyncGenerator<Uint8Array> {
  const key = `${cluster}/${backupName}/${object.name}`
  const suggestion = suggest`see the other backups:  dcosctl backup list`
  const createDamageError = (problem: string) =>
    new StoreError('damaged', store.where, `${key} ${problem}`, { suggestion })
  const isAgeFile = object.name.endsWith('.age')
  if (isAgeFile && decrypt === undefined) throw createDamageError('is encrypted, and no identity was given')
  const stored = createMeasuredStream(await store.get(key))
  const measuredPlainStream = createMeasuredStream(
    limitStreamSize(decompressStream(isAgeFile && decrypt ? decrypt(stored.stream) : stored.stream), object.plainBytes),
  )
  try {
    yield* measuredPlainStream.stream
  } catch (error) {
    if (error instanceof WrongIdentityError) error.backup = backupName
    if (error instanceof StoreError || error instanceof WrongIdentityError) throw error
    throw createDamageError(`is damaged: ${errorMessage(error)}`)
  }
  const { sha256: plainSha256 } = measuredPlainStream.getSizeAndDigest()
  if (plainSha256 !== object.plainSha256)
    throw createDamageError(`has plain bytes with SHA-256 ${plainSha256}, not ${object.plainSha256}`)
  // Decompression may finish before the last stored bytes, which the digest also covers.
  for await (const _ of stored.stream);
  const { sha256: storedSha256 } = stored.getSizeAndDigest()
  if (storedSha256 !== object.sha256) throw createDamageError(`has SHA-256 ${storedSha256}, not ${object.sha256}`)
}
