// Copies a backup to another store, byte for byte. That needs neither the cluster nor a key.
import { backupFolder } from './backup-folder.ts'
import { type Cluster, readManifest } from './backups.ts'
import { collected, measure, measured, once } from './bytes.ts'
import {
  type Manifest,
  manifestBytes,
  manifestDigest,
  manifestName,
  signatureName,
  sumsName,
  sumsText,
} from './manifest.ts'
import { largestSignature, type Signer, saySigned, signedBy } from './signed.ts'
import { type Store, type Stored, StoreError } from './store.ts'

export interface CopyRoute {
  readonly from: Store
  readonly to: Store
  readonly cluster: Cluster
  readonly trusted: readonly Signer[]
}

/**
 * Copies a backup. The manifest comes last, so an interrupted copy counts as incomplete. Only signed bytes are written
 * and nothing is deleted, so copies may be repeated or run concurrently.
 * @throws StoreError
 */
export async function copyBackup({ from, to, cluster, trusted }: CopyRoute, manifest: Manifest): Promise<void> {
  const folder = backupFolder(cluster, manifest.backup)
  if (await hasManifest(to, cluster, manifest)) return
  const signature = await collected(
    await from.get(folder + signatureName, { from: 0, to: largestSignature }),
    largestSignature,
  )
  const signed = signedBy(manifestBytes(manifest), signature.toString('latin1'), trusted)
  if (signed.by !== 'trusted') throw new StoreError('damaged', from.where, `${manifest.backup} is ${saySigned(signed)}`)

  const write = async (name: string, body: AsyncIterable<Uint8Array>) => {
    const sent = await to.put(folder + name, body)
    if ((await measure(await to.get(folder + name))).sha256 !== sent.sha256) throw notReadBack(to, folder + name)
  }
  for (const object of manifest.objects) await write(object.name, intact(from, folder + object.name, object))
  await write(sumsName, once(Buffer.from(sumsText(manifest.objects))))
  await write(signatureName, once(signature))
  await to.createExclusive(folder + manifestName, manifestBytes(manifest))
  if (!(await hasManifest(to, cluster, manifest))) throw notReadBack(to, folder + manifestName)
}

/**
 * Streams an object, and throws before the end if its digest differs from the manifest's, so that a damaged object is
 * never stored.
 */
async function* intact(store: Store, key: string, wanted: Stored): AsyncGenerator<Uint8Array> {
  const { stream, soFar } = measured(await store.get(key, { from: 0, to: wanted.bytes + 1 }))
  yield* stream
  if (soFar().sha256 !== wanted.sha256) throw new StoreError('damaged', store.where, `${key} is damaged`)
}

/** True if the store already has this manifest. @throws StoreError if it has a different or damaged one */
async function hasManifest(store: Store, cluster: Cluster, manifest: Manifest): Promise<boolean> {
  const there = await readManifest(store, cluster.name, manifest.backup)
  if ('manifest' in there && manifestDigest(there.manifest) === manifestDigest(manifest)) return true
  if ('missing' in there && there.missing) return false
  throw new StoreError('damaged', store.where, `${manifest.backup} has another manifest there, or a damaged one`)
}

const notReadBack = (store: Store, key: string): StoreError =>
  new StoreError('damaged', store.where, `${key} does not read back as it was written`)
