// Lists a store once, and collects what the listing alone shows about each backup.
import { isBackupId, manifestFileName } from './manifest.ts'
import type { ListedObject, Store } from './store.ts'

export interface BackupFolder {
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
  /**
   * True if any object is in an archive storage class. The manifest may still be readable, because lifecycle rules skip
   * small objects.
   */
  readonly hasArchivedObjects: boolean
}

export type FinishedBackupFolder = BackupFolder & { readonly written: Date }

export const isFinishedBackupFolder = (folder: BackupFolder): folder is FinishedBackupFolder =>
  folder.written !== undefined

/** Returns the key under which `verify` records its results. */
export const getVerificationRecordKey = (clusterName: string, backupName: string): string =>
  `${clusterName}/verified/${backupName}.json`

/**
 * Returns the key of the record that a restore has read the backup. It extends the verification record's key, so that
 * every dcosctl version deletes it with its backup.
 */
export const getRestoreRecordKey = (clusterName: string, backupName: string): string =>
  `${getVerificationRecordKey(clusterName, backupName)}.restored`

/** Returns the cluster's backup folders, sorted by name. @throws StoreError */
export async function listBackupFolders(store: Store, cluster: string): Promise<readonly BackupFolder[]> {
  const foldersByBackup = new Map<
    string,
    Omit<BackupFolder, 'hasRecord' | 'restored'> & { readonly sizes: Map<string, number> }
  >()
  const recordTimeByKey = new Map<string, Date>()
  const add = ({ key, modifiedAt, bytes, isInArchive }: ListedObject, isUnfinished = false) => {
    const [, backup = '', ...segments] = key.split('/')
    const objectName = segments.join('/')
    const knownFolder = foldersByBackup.get(backup)
    if (!isUnfinished && key.startsWith(getVerificationRecordKey(cluster, objectName.replace(/\.json.*/, ''))))
      recordTimeByKey.set(key, modifiedAt)
    if (objectName === '' || !(knownFolder || isBackupId(backup))) return
    const sizes = knownFolder?.sizes ?? new Map<string, number>()
    if (!isUnfinished) sizes.set(objectName, bytes)
    foldersByBackup.set(backup, {
      backup,
      sizes,
      written: bytes > 0 && objectName === manifestFileName ? modifiedAt : knownFolder?.written,
      lastWrite: knownFolder && knownFolder.lastWrite > modifiedAt ? knownFolder.lastWrite : modifiedAt,
      bytes: bytes + (knownFolder?.bytes ?? 0),
      hasArchivedObjects: knownFolder?.hasArchivedObjects || isInArchive === true,
    })
  }
  for await (const listedObject of store.list(`${cluster}/`)) add(listedObject)
  for await (const { key, since } of store.unfinished(`${cluster}/`)) add({ key, modifiedAt: since, bytes: 0 }, true)
  return [...foldersByBackup.values()]
    .map(folder => ({
      ...folder,
      hasRecord: recordTimeByKey.has(getVerificationRecordKey(cluster, folder.backup)),
      restored: recordTimeByKey.get(getRestoreRecordKey(cluster, folder.backup)),
    }))
    .sort((a, b) => (a.backup < b.backup ? -1 : 1))
}
