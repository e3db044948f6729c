// Lists backups with their signatures and verifications, in one pass over the store.
import { type Backups, type Cluster, type KnownManifests, listBackups } from './backups.ts'
import type { Manifest } from './manifest.ts'
import type { Evidence } from './reliable.ts'
import { type Signed, type Signer, whoSigned } from './signed.ts'
import type { Store } from './store.ts'
import { readVerified } from './verified.ts'

export interface ExaminedBackup extends Evidence {
  readonly manifest: Manifest
  /** Lifecycle rules skip small objects, so the manifest of an archived backup may be readable. */
  readonly hasArchivedObjects: boolean
  /** When a restore last read it. */
  readonly restored?: Date | undefined
}

export interface ExaminedBackups extends Backups {
  /** One for each of `whole`. */
  readonly examined: readonly ExaminedBackup[]
}

/** Manifests never change, and neither do good signatures: remember them while a command runs. */
export interface KnownBackups {
  readonly manifests: KnownManifests
  readonly signed: Map<string, Signed>
}

export const nothingKnown = (): KnownBackups => ({ manifests: new Map(), signed: new Map() })

/** Asks for nothing that the listing shows to be absent. @throws StoreError */
export async function examineBackups(
  store: Store,
  cluster: Cluster,
  trusted: readonly Signer[],
  known: KnownBackups = nothingKnown(),
): Promise<ExaminedBackups> {
  const found = new Map<string, ExaminedBackup>()
  const backups = await listBackups(store, cluster, known.manifests, async (manifest, folder) => {
    const { backup, written, hasSignature, hasRecord, hasArchivedObjects, restored } = folder
    const [signed, verified] = await Promise.all([
      hasSignature ? (known.signed.get(backup) ?? whoSigned(store, cluster.name, manifest, trusted)) : unsigned,
      hasRecord ? readVerified(store, cluster, backup, trusted) : undefined,
    ])
    if (signed.by === 'trusted') known.signed.set(backup, signed)
    const isReadBack = manifest.levels.stored
    const lost = manifest.objects
      .filter(({ name, bytes }) => bytes > 0 && !folder.names.has(name))
      .map(({ name }) => name)
    found.set(backup, { backup, manifest, written, signed, verified, isReadBack, lost, hasArchivedObjects, restored })
  })
  return { ...backups, examined: backups.whole.flatMap(({ backup }) => found.get(backup) ?? []) }
}

const unsigned: Signed = { by: 'nobody' }
