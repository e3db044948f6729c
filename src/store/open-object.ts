// Reads, decrypts and decompresses one object of a backup, and verifies its digests.
import { because, Failed } from '../base/errors.ts'
import { limited, measured } from './bytes.ts'
import { decompressed } from './compress.ts'
import type { BackupObject } from './manifest.ts'
import { type Store, StoreError } from './store.ts'

export type Decrypt = (encrypted: AsyncIterable<Uint8Array>) => AsyncIterable<Uint8Array>

/**
 * Thrown if an object is encrypted for other keys. Damage at its start looks the same, and only the digest tells the
 * two apart.
 */
export class WrongIdentity extends Failed {
  override readonly name = 'WrongIdentity'
  /** The backup's name, if the reader knows it. */
  backup: string | undefined
}

export interface ObjectPlace {
  readonly store: Store
  readonly cluster: string
  readonly backup: string
}

/**
 * Streams an object's plain bytes. Read to the end, because the digests are compared only then.
 * @throws WrongIdentity, or StoreError `damaged` if the bytes differ from the manifest
 */
export async function* openObject(
  { store, cluster, backup }: ObjectPlace,
  object: BackupObject,
  decrypt: Decrypt | undefined,
): AsyncGenerator<Uint8Array> {
  const key = `${cluster}/${backup}/${object.name}`
  const remedy = 'see the other backups:  dcosctl backup list'
  const damaged = (problem: string) => new StoreError('damaged', store.where, `${key} ${problem}`, { remedy })
  const encrypted = object.name.endsWith('.age')
  if (encrypted && decrypt === undefined) throw damaged('is encrypted, and no identity was given')
  const stored = measured(await store.get(key))
  const plain = measured(
    limited(decompressed(encrypted && decrypt ? decrypt(stored.stream) : stored.stream), object.plainBytes),
  )
  try {
    yield* plain.stream
  } catch (error) {
    if (error instanceof WrongIdentity) error.backup = backup
    if (error instanceof StoreError || error instanceof WrongIdentity) throw error
    throw damaged(`is damaged: ${because(error)}`)
  }
  const { sha256: plainSha256 } = plain.soFar()
  if (plainSha256 !== object.plainSha256)
    throw damaged(`has plain bytes with SHA-256 ${plainSha256}, not ${object.plainSha256}`)
  // Decompression may finish before the last stored bytes, which the digest also covers.
  for await (const _ of stored.stream);
  const { sha256 } = stored.soFar()
  if (sha256 !== object.sha256) throw damaged(`has SHA-256 ${sha256}, not ${object.sha256}`)
}
