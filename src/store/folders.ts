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
  readonly sizeByObjectName: ReadonlyMap<string, number>
  /** Set if this account may not list it. It then counts as finished, so that nothing deletes it. */
  readonly isClosed?: true
  readonly hasVerificationRecord: boolean
  readonly hasNormalSizeRecord: boolean
  /** True if it has no manifest, although a record shows that it had one, and no deletion of it has begun. */
  readonly hasLostManifest: boolean
  /** When the record of a restore was written. */
  readonly restoreRecordAt: Date | undefined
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

/** Returns the key of the record that a restore has set the normal size after this backup. It is deleted in the same way. */
export const getNormalSizeRecordKey = (clusterName: string, backupName: string): string =>
  `${getVerificationRecordKey(clusterName, backupName)}.size`

/** Returns the key of the record that the deletion of a verified backup has begun. It is deleted in the same way. */
export const getDeletionRecordKey = (clusterName: string, backupName: string): string =>
  `${getVerificationRecordKey(clusterName, backupName)}.deleting`

/**
 * Returns what the keys of a backup's further signatures begin with. They are deleted in the same way. In the backup's
 * own folder, older versions would take them for damage.
 */
export const getFurtherSignaturePrefix = (clusterName: string, backupName: string): string =>
  `${getVerificationRecordKey(clusterName, backupName)}.sig-`

/** Returns the cluster's backup folders, sorted by name. @throws StoreError */
export async function listBackupFolders(store: Store, cluster: string): Promise<readonly BackupFolder[]> {
  const folderByBackupName = new Map<
    string,
    Omit<BackupFolder, 'hasVerificationRecord' | 'hasNormalSizeRecord' | 'hasLostManifest' | 'restoreRecordAt'> & {
      readonly sizeByObjectName: Map<string, number>
    }
  >()
  const modifiedAtByRecordKey = new Map<string, Date>()
  const add = (
    { key, modifiedAt, bytes: objectBytes, isInArchive, isClosedFolder }: ListedObject,
    isUnfinishedUpload = false,
  ) => {
    const [, backupName = '', ...objectNameSegments] = key.split('/')
    const objectName = objectNameSegments.join('/')
    const folderSoFar = folderByBackupName.get(backupName)
    if (!isUnfinishedUpload && key.startsWith(getVerificationRecordKey(cluster, objectName.replace(/\.json.*/, ''))))
      modifiedAtByRecordKey.set(key, modifiedAt)
    if ((objectName === '' && !isClosedFolder) || !(folderSoFar || isBackupId(backupName))) return
    const sizeByObjectName = folderSoFar?.sizeByObjectName ?? new Map<string, number>()
    if (!isUnfinishedUpload) sizeByObjectName.set(objectName, objectBytes)
    folderByBackupName.set(backupName, {
      backup: backupName,
      sizeByObjectName,
      written:
        isClosedFolder || (objectBytes > 0 && objectName === manifestFileName) ? modifiedAt : folderSoFar?.written,
      ...(isClosedFolder && { isClosed: true }),
      lastWrite: folderSoFar && folderSoFar.lastWrite > modifiedAt ? folderSoFar.lastWrite : modifiedAt,
      bytes: objectBytes + (folderSoFar?.bytes ?? 0),
      hasArchivedObjects: folderSoFar?.hasArchivedObjects || isInArchive === true,
    })
  }
  for await (const listedObject of store.list(`${cluster}/`)) add(listedObject)
  for await (const { key, since } of store.unfinished(`${cluster}/`)) add({ key, modifiedAt: since, bytes: 0 }, true)
  const hasRecord = (key: string): boolean => modifiedAtByRecordKey.has(key)
  return [...folderByBackupName.values()]
    .map(folder => ({
      ...folder,
      hasVerificationRecord: hasRecord(getVerificationRecordKey(cluster, folder.backup)),
      hasNormalSizeRecord: hasRecord(getNormalSizeRecordKey(cluster, folder.backup)),
      hasLostManifest:
        folder.written === undefined &&
        [getVerificationRecordKey, getRestoreRecordKey].some(getKey => hasRecord(getKey(cluster, folder.backup))) &&
        !hasRecord(getDeletionRecordKey(cluster, folder.backup)),
      restoreRecordAt: modifiedAtByRecordKey.get(getRestoreRecordKey(cluster, folder.backup)),
    }))
    .sort((a, b) => (a.backup < b.backup ? -1 : 1))
}
