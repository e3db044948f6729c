// Opens the ZooKeeper files of a backup in the store, for `inspect zookeeper latest`.

import { toStderr } from '../../base/text/terminal.ts'
import { decrypterFor } from '../../cluster/config/identity-file.ts'
import { loadConfig, openStore, signingFor } from '../../cluster/context/open-store.ts'
import { inStore } from '../../cluster/context/stores.ts'
import type { DataFiles } from '../../formats/zookeeper/data-files.ts'
import { openArchive } from '../../formats/zookeeper/open-archive.ts'
import { openObject } from '../../store/open-object.ts'
import { saySigned, whoSigned } from '../../store/signed.ts'
import { readableBackup } from '../read/find-backup.ts'
import { locateBackup } from '../read/locate-backup.ts'
import { pinned } from '../read/pinned-object.ts'

export interface StoreAccess {
  readonly config?: string | undefined
  readonly identity?: string | undefined
}

export interface StoredFiles {
  readonly backup: string
  readonly isOfEnsemble: boolean
  readonly fuzzEnd: bigint
  open(): Promise<DataFiles>
}

/** Opens the ZooKeeper files of a stored backup without writing to the local disk. @throws DcosctlError, StoreError */
export async function storedFiles(named: string, { config, identity }: StoreAccess): Promise<StoredFiles> {
  const file = await loadConfig({ config })
  const signing = signingFor(file, process.env)
  const main = { file, signing, store: () => openStore(file) }
  const found = await locateBackup(main, named)
  const world = inStore(main, found.store)
  const [store, manifest] = [await world.store(), await readableBackup(world, found.backup)]
  const place = { store, cluster: file.cluster.name, backup: manifest.backup }
  const signed = await whoSigned(store, place.cluster, manifest, await signing.trusted())
  if (signed.by !== 'trusted') toStderr(`Warning: ${place.backup} is ${saySigned(signed)}.\n`)
  const { source, object } = pinned(store.where, manifest, 'zookeeper-files', { identity })
  const decrypt = source.identity === null ? undefined : await decrypterFor(source.identity)
  return {
    backup: place.backup,
    isOfEnsemble: file.kind === 'zookeeper',
    fuzzEnd: BigInt(object.content.fuzzEnd),
    open: () => openArchive(() => openObject(place, object, decrypt)),
  }
}
