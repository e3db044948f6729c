// Copies a backup to another store, byte for byte. That needs neither the cluster nor a key.
import { getBackupFolder } from './backup-folder.ts'
import { bytesToStream, createMeasuredStream, measureStream } from './bytes.ts'
import { getFurtherSignaturePrefix } from './folders.ts'
import {
  checksumsFileName,
  formatChecksumsFile,
  getStoredBytes,
  type Manifest,
  manifestDigest,
  manifestFileName,
  signatureFileName,
} from './manifest.ts'
import { type ClusterNameAndId, readManifest } from './read-manifest.ts'
import { formatSignatureStatus, readSignature, type TrustedSigner } from './signed.ts'
import { type SizeAndDigest, type Store, StoreError } from './store.ts'

export interface CopyBackupOptions {
  readonly from: Store
  readonly to: Store
  readonly cluster: ClusterNameAndId
  readonly signers: readonly TrustedSigner[]
}

/**
 * Copies a backup. The manifest comes last, so an interrupted copy counts as incomplete. Only signed bytes are written
 * and nothing is deleted, so copies may be repeated or run concurrently.
 * @throws StoreError
 */
export async function copyBackup({ from, to, cluster, signers }: CopyBackupOptions, manifest: Manifest): Promise<void> {
  const folder = getBackupFolder(cluster, manifest.backup)
  if (await hasManifest(to, cluster, manifest)) return
  const writeAndVerify = async (key: string, objectStream: AsyncIterable<Uint8Array>) => {
    const sent = await to.put(key, objectStream)
    if ((await measureStream(await to.get(key))).sha256 !== sent.sha256) throw notReadBack(to, key)
  }
  const further = await Array.fromAsync(readFurtherSignatures({ from, to, cluster, signers }, manifest))
  const { signed, bytes } = await readSignature(from, folder + signatureFileName, manifest, signers)
  const isSignedAgain = signed.by === 'unknown-signer' && further.some(({ by }) => by === 'trusted')
  if (!bytes || (signed.by !== 'trusted' && !isSignedAgain))
    throw new StoreError('damaged', from.where, `${manifest.backup} is ${formatSignatureStatus(signed)}`)

  for (const backupObject of manifest.objects)
    await writeAndVerify(folder + backupObject.name, readVerifiedObject(from, folder + backupObject.name, backupObject))
  await writeAndVerify(folder + checksumsFileName, bytesToStream(Buffer.from(formatChecksumsFile(manifest.objects))))
  await writeAndVerify(folder + signatureFileName, bytesToStream(bytes))
  for (const signature of further) await writeAndVerify(signature.key, bytesToStream(signature.bytes))
  await to.createExclusive(folder + manifestFileName, getStoredBytes(manifest))
  if (!(await hasManifest(to, cluster, manifest))) throw notReadBack(to, folder + manifestFileName)
}

/** Anyone who can write to the store can add signatures. */
const maxFurtherSignatures = 32

/** Yields the further signatures that fit the manifest, also by unknown keys: their owners may read the copy. */
async function* readFurtherSignatures({ from, cluster, signers }: CopyBackupOptions, manifest: Manifest) {
  const listed = await Array.fromAsync(from.list(getFurtherSignaturePrefix(cluster.name, manifest.backup)))
  for (const { key } of listed.slice(0, maxFurtherSignatures)) {
    const { signed, bytes } = await readSignature(from, key, manifest, signers)
    if (bytes && signed.by !== 'bad-signature') yield { key, bytes, by: signed.by }
  }
}

/**
 * Streams an object, and throws before the end if its digest differs from the manifest's, so that a damaged object is
 * never stored.
 */
async function* readVerifiedObject(store: Store, key: string, expected: SizeAndDigest): AsyncGenerator<Uint8Array> {
  const { stream, getSizeAndDigest } = createMeasuredStream(await store.get(key, { from: 0, to: expected.bytes + 1 }))
  yield* stream
  if (getSizeAndDigest().sha256 !== expected.sha256) throw new StoreError('damaged', store.where, `${key} is damaged`)
}

/** True if the store already has this manifest. @throws StoreError if it has a different or damaged one */
async function hasManifest(store: Store, cluster: ClusterNameAndId, manifest: Manifest): Promise<boolean> {
  const manifestLookup = await readManifest(store, cluster.name, manifest.backup)
  if ('manifest' in manifestLookup && manifestDigest(manifestLookup.manifest) === manifestDigest(manifest)) return true
  if ('missing' in manifestLookup && manifestLookup.missing) return false
  throw new StoreError('damaged', store.where, `${manifest.backup} has another manifest there, or a damaged one`)
}

const notReadBack = (store: Store, objectKey: string): StoreError =>
  new StoreError('damaged', store.where, `${objectKey} does not read back as it was written`)
