// Reads the manifest of a backup.
import { readStreamToBuffer } from './bytes.ts'
import { type Manifest, ManifestError, manifestFileName, maxManifestBytes, parseManifest } from './manifest.ts'
import { isObjectNotFoundError, type Store } from './store.ts'

export interface ClusterNameAndId {
  readonly name: string
  /** The id from the znode `/cluster-id`, which distinguishes clusters with the same name. */
  readonly id: string
}

/** The concurrency for requests for small objects, where latency dominates. */
export const maxConcurrentStoreRequests = 32

export type ManifestReadResult =
  { readonly manifest: Manifest } | { readonly problem: string; readonly missing: boolean }

/**
 * Reads a backup's manifest. A missing or damaged one is reported in the result.
 * @throws StoreError if the store fails
 */
export async function readManifest(store: Store, clusterName: string, backupName: string): Promise<ManifestReadResult> {
  try {
    const manifestBytes = await readStreamToBuffer(
      await store.get(`${clusterName}/${backupName}/${manifestFileName}`),
      maxManifestBytes,
    )
    const manifest = parseManifest(manifestBytes)
    if (manifest.backup === backupName) return { manifest }
    return { problem: `it is the manifest of ${manifest.backup}`, missing: false }
  } catch (error) {
    if (isObjectNotFoundError(error)) return { problem: 'there is no manifest: this is not a backup', missing: true }
    if (error instanceof ManifestError || error instanceof RangeError) {
      return { problem: error.message, missing: false }
    }
    throw error
  }
}
