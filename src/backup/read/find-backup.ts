// Finds the backup that a command is about: the named one, or the newest.

import { DcosctlError } from '../../base/errors.ts'
import type { WithStore } from '../../cluster/context/world.ts'
import { catalogOf } from '../../cluster/discovery/newest-backup.ts'
import { type Cluster, readManifest } from '../../store/backups.ts'
import { type AssessedBackup, type Catalog, findNewest } from '../../store/catalog.ts'
import { type DeletedBackupsHint, findDeletedBackupsHint } from '../../store/deleted-backups.ts'
import type { Manifest } from '../../store/manifest.ts'
import type { Store } from '../../store/store.ts'

/**
 * Returns the backup's name. `latest`, or no name, means the newest backup, even if it is not good.
 * @throws DcosctlError CHECK_FAILED if there is none
 */
export async function chosenName(world: WithStore, named: string | undefined, listed?: Catalog): Promise<string> {
  if (named !== undefined && named !== 'latest') return named
  const newest = await findNewest(listed ?? (await catalogOf(world)))
  if (newest) return newest.backup
  const store = await world.store()
  throw noBackup(store, world.file.cluster, await findDeletedBackupsHint(store))
}

export const noBackup = (store: Store, cluster: Cluster, hint?: DeletedBackupsHint): DcosctlError =>
  new DcosctlError('CHECK_FAILED', {
    what: `There is no backup of ${cluster.name} in ${store.where}.${hint ? ` ${hint.says}` : ''}`,
    state: 'Nothing was changed.',
    next: [...(hint ? [hint.next] : []), 'take a backup:  dcosctl backup'],
  })

/**
 * Returns a backup's manifest. If a name is given, the store is not listed.
 * @throws DcosctlError CHECK_FAILED if the backup is missing, damaged or from another cluster
 */
export async function readableBackup(world: WithStore, named: string | undefined): Promise<Manifest> {
  const [store, { cluster }] = [await world.store(), world.file]
  const backup = await chosenName(world, named)
  const seen = await readManifest(store, cluster.name, backup)
  if (!('manifest' in seen))
    throw unusable(store, `${backup}: ${seen.problem}.`, seen.missing ? await findDeletedBackupsHint(store) : undefined)
  if (seen.manifest.cluster.id !== cluster.id)
    throw unusable(store, `${backup} was taken from another cluster (${seen.manifest.cluster.id}).`)
  return seen.manifest
}

/** Returns a backup with everything that the store records about it. @throws the same errors as `readableBackup` */
export async function assessedBackup(world: WithStore, named: string | undefined): Promise<AssessedBackup> {
  const catalog = await catalogOf(world)
  const backup = await chosenName(world, named, catalog)
  const entry = await catalog.get(backup)
  if (entry?.is === 'whole') return entry
  await readableBackup(world, backup) // Called only to throw the specific error.
  throw unusable(await world.store(), `${backup}: the store does not list its manifest.`)
}

const unusable = (store: Store, what: string, hint?: DeletedBackupsHint): DcosctlError =>
  new DcosctlError('CHECK_FAILED', {
    what: hint ? `${what} ${hint.says}` : what,
    state: `Nothing was changed in ${store.where}.`,
    next: ['see all backups:  dcosctl backup list', ...(hint ? [hint.next] : [])],
  })
