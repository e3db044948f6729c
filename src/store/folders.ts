// Lists a store once, and collects what the listing alone shows about each backup.
import { isBackupId, manifestName } from './manifest.ts'
import type { Listed, Store } from './store.ts'

export interface Folder {
  readonly backup: string
  /** When the store received its manifest, by its own clock; undefined if it has none. */
  readonly written: Date | undefined
  readonly lastWrite: Date
  readonly bytes: number
  /** The size in bytes of each object, by its name in the folder. */
  readonly sizes: ReadonlyMap<string, number>
  readonly hasRecord: boolean
  /** When the record of a restore was written. */
  readonly restored: Date | undefined
  /** Lifecycle rules skip small objects, so the manifest of an archived backup may be readable. */
  readonly hasArchivedObjects: boolean
}

export type FinishedFolder = Folder & { readonly written: Date }

export const isFinished = (folder: Folder): folder is FinishedFolder => folder.written !== undefined

/** Returns the key under which `verify` records its results. */
export const recordKey = (cluster: string, backup: string): string => `${cluster}/verified/${backup}.json`

/** This key extends the verification record's key, so that every dcosctl version deletes it with its backup. */
export const restoredKey = (cluster: string, backup: string): string => `${recordKey(cluster, backup)}.restored`

/** Returns the cluster's backup folders, sorted by name. @throws StoreError */
export async function listFolders(store: Store, cluster: string): Promise<readonly Folder[]> {
  const folders = new Map<string, Omit<Folder, 'hasRecord' | 'restored'> & { readonly sizes: Map<string, number> }>()
  const records = new Map<string, Date>()
  const add = ({ key, modified, bytes, isInArchive }: Listed, isUnfinished = false) => {
    const [, backup = '', ...rest] = key.split('/')
    const name = rest.join('/')
    const before = folders.get(backup)
    if (!isUnfinished && key.startsWith(recordKey(cluster, name.replace(/\.json.*/, '')))) records.set(key, modified)
    if (name === '' || !(before || isBackupId(backup))) return
    const sizes = before?.sizes ?? new Map<string, number>()
    if (!isUnfinished) sizes.set(name, bytes)
    folders.set(backup, {
      backup,
      sizes,
      written: bytes > 0 && name === manifestName ? modified : before?.written,
      lastWrite: before && before.lastWrite > modified ? before.lastWrite : modified,
      bytes: bytes + (before?.bytes ?? 0),
      hasArchivedObjects: before?.hasArchivedObjects || isInArchive === true,
    })
  }
  for await (const listed of store.list(`${cluster}/`)) add(listed)
  for await (const { key, since } of store.unfinished(`${cluster}/`)) add({ key, modified: since, bytes: 0 }, true)
  return [...folders.values()]
    .map(folder => ({
      ...folder,
      hasRecord: records.has(recordKey(cluster, folder.backup)),
      restored: records.get(restoredKey(cluster, folder.backup)),
    }))
    .sort((a, b) => (a.backup < b.backup ? -1 : 1))
}
