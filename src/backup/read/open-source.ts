// Opens an object of a backup that a plan has pinned.

import { Failed } from '../../base/errors.ts'
import { decrypterFor } from '../../cluster/config/identity-file.ts'
import { plannedStore } from '../../cluster/context/planned-store.ts'
import type { World } from '../../cluster/context/world.ts'
import type { BackupSource } from '../../plan/actions.ts'
import { readManifest } from '../../store/backups.ts'
import { type BackupObject, manifestDigest } from '../../store/manifest.ts'
import { openObject } from '../../store/open-object.ts'

export interface OpenedSource {
  readonly object: BackupObject
  /** Streams the object from the store, again on every call. @throws StoreError at the end if the bytes were changed */
  plain(): AsyncIterable<Uint8Array>
}

/** @throws Error if the store or backup changed since the plan; DcosctlError USAGE */
export async function openSource(world: World, source: BackupSource): Promise<OpenedSource> {
  const store = await plannedStore(world, source.store)
  const { cluster } = world.file
  const seen = await readManifest(store, cluster.name, source.backup)
  if (!('manifest' in seen)) throw new Failed(`${source.backup} can't be read from ${store.where}: ${seen.problem}`)
  if (source.manifest !== undefined && manifestDigest(seen.manifest) !== source.manifest)
    throw new Failed(`${source.backup} no longer has the manifest of the plan (SHA-256 ${source.manifest})`)
  const object = seen.manifest.objects.find(({ name }) => name === source.object)
  if (object?.sha256 !== source.sha256)
    throw new Failed(`${source.backup} no longer has the ${source.object} of the plan (SHA-256 ${source.sha256})`)
  const decrypt = source.identity === null ? undefined : await decrypterFor(source.identity)
  return { object, plain: () => openObject({ store, cluster: cluster.name, backup: source.backup }, object, decrypt) }
}
