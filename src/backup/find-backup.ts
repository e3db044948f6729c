// Finds the backup that a command is about: the named one, or the newest.
import { DcosctlError } from '../base/errors.ts'
import { type Cluster, newestFirst, readManifest } from '../store/backups.ts'
import type { Manifest } from '../store/manifest.ts'
import type { Store } from '../store/store.ts'

/** `latest`, or no name, means the newest. @throws DcosctlError CHECK_FAILED if there is none */
export const chosenName = async (store: Store, cluster: Cluster, named: string | undefined): Promise<string> =>
  named === undefined || named === 'latest' ? newestName(store, cluster) : named

async function newestName(store: Store, cluster: Cluster): Promise<string> {
  for await (const seen of newestFirst(store, cluster)) {
    if (seen.is === 'whole') return seen.manifest.backup
    if (seen.is === 'damaged' || seen.is === 'archived') return seen.backup
  }
  throw noBackup(store, cluster)
}

export const noBackup = (store: Store, cluster: Cluster): DcosctlError =>
  new DcosctlError('CHECK_FAILED', {
    what: `There is no backup of ${cluster.name} in ${store.where}.`,
    state: 'Nothing was changed.',
    next: ['take a backup:  dcosctl backup'],
  })

/** @throws DcosctlError CHECK_FAILED if it is missing, damaged or from another cluster */
export async function readableBackup(store: Store, cluster: Cluster, named: string | undefined): Promise<Manifest> {
  const backup = await chosenName(store, cluster, named)
  const seen = await readManifest(store, cluster.name, backup)
  const refuse = (what: string) =>
    new DcosctlError('CHECK_FAILED', {
      what,
      state: `Nothing was changed in ${store.where}.`,
      next: ['see all backups:  dcosctl backup list'],
    })
  if (!('manifest' in seen)) throw refuse(`${backup}: ${seen.problem}.`)
  if (seen.manifest.cluster.id !== cluster.id)
    throw refuse(`${backup} was taken from another cluster (${seen.manifest.cluster.id}).`)
  return seen.manifest
}
