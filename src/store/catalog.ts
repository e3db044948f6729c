// The backups in a store, assessed and sorted. The store is listed once, and everything else is read on demand.
import { mapParallel } from '../base/parallel.ts'
import { assessBackup, type BackupAssessment, type ManifestWithIntegrityInfo } from './assessment.ts'
import { type BackupFolder, type FinishedBackupFolder, isFinishedBackupFolder, listBackupFolders } from './folders.ts'
import { type Manifest, manifestFileName, maxManifestBytes, signatureFileName } from './manifest.ts'
import {
  compareBackupsOldestFirst,
  type DatedBackup,
  dateBackupByName,
  determineBackupDate,
  findFutureDatedBackups,
  getLatestPossibleBackupDate,
  pairMisdatedBackupsWithReferences,
} from './order.ts'
import { type ClusterNameAndId, maxConcurrentStoreRequests, readManifest } from './read-manifest.ts'
import { readLastRestoreTime } from './restored.ts'
import { checkBackupSignature, type SignatureStatus, type TrustedSigner } from './signed.ts'
import { isObjectArchivedError, type Store } from './store.ts'
import { readVerificationRecord, type VerificationRecordWithSignature } from './verified.ts'

/**
 * The total size of the manifests held in memory: enough for nearly 10,000 real ones. Anyone with write access could
 * add huge ones.
 */
const maxManifestBytesInAll = 128 * maxManifestBytes

interface StoredEvidence
  extends ManifestWithIntegrityInfo,
    Pick<FinishedBackupFolder, 'backup' | 'written' | 'hasArchivedObjects'> {
  readonly written: Date
  /** The verification record, whoever signed it. */
  readonly verified: VerificationRecordWithSignature | undefined
  /** The time at which a restore last read this backup. */
  readonly restoredAt: Date | undefined
}

export type AssessedBackup = StoredEvidence & BackupAssessment

type Unreadable =
  /** The backup was moved to Glacier. Nothing is known about it until it is retrieved. */
  | { readonly kind: 'archived' }
  /** The backup's manifest can't be read. */
  | { readonly kind: 'damaged'; readonly reason: string }
  /** The backup belongs to another cluster with the same name, and is never touched. */
  | { readonly kind: 'foreign'; readonly clusterId: string }

type CatalogEntry = ({ readonly kind: 'whole' } & AssessedBackup) | (Unreadable & DatedBackup)

export type CatalogEntryOfThisCluster = Exclude<CatalogEntry, { readonly kind: 'foreign' }>

/** All backups in a store, grouped by state. Each list is sorted oldest first. */
export interface BackupListing {
  /** The backups with a readable manifest, whether good or not. */
  readonly assessed: readonly AssessedBackup[]
  readonly archived: readonly { readonly backup: string }[]
  readonly damaged: readonly { readonly backup: string; readonly why: string }[]
  readonly foreign: readonly { readonly backup: string; readonly clusterId: string }[]
  readonly leftovers: readonly Leftover[]
}

/** A folder without a manifest: a killed backup, or one that is being written now. */
type Leftover = Pick<BackupFolder, 'backup' | 'lastWrite' | 'bytes'>

/** The backups in one store. Methods throw StoreError. */
export interface BackupCatalog {
  readonly leftovers: readonly Leftover[]
  /** Returns a backup by name, or undefined if the store has no manifest for it. */
  get(backupName: string): Promise<CatalogEntry | undefined>
  /** Yields this cluster's backups, newest first. Each backup is read only when it is reached. */
  newestFirst(): AsyncGenerator<CatalogEntryOfThisCluster>
  all(): Promise<BackupListing>
}

/** A cache of backups' manifests and valid signatures. They never change, so they are kept while a command runs. */
export interface BackupMetadataCache {
  readonly manifests: Map<string, Manifest>
  readonly signatures: Map<string, SignatureStatus>
}

export const createBackupMetadataCache = (): BackupMetadataCache => ({ manifests: new Map(), signatures: new Map() })

export interface CatalogOptions {
  readonly signers: readonly TrustedSigner[]
  readonly now?: Date
  readonly cache?: BackupMetadataCache | undefined
}

/**
 * Lists the store, and returns a catalog that reads and assesses the cluster's backups on demand.
 * @throws StoreError
 */
export async function openCatalog(
  store: Store,
  cluster: ClusterNameAndId,
  options: CatalogOptions,
): Promise<BackupCatalog> {
  const { signers, now = new Date(), cache = createBackupMetadataCache() } = options
  const backupFolders = await listBackupFolders(store, cluster.name)
  const finishedFolders = backupFolders.filter(isFinishedBackupFolder)
  const leftovers = backupFolders
    .filter(folder => !isFinishedBackupFolder(folder))
    .map(({ backup, lastWrite, bytes }) => ({ backup, lastWrite, bytes }))
  const referenceByBackup = pairMisdatedBackupsWithReferences(finishedFolders, now)
  const futureIds = findFutureDatedBackups(finishedFolders, now)
  const fitting = smallestFirst(finishedFolders)
  const readCache = new Map<string, Promise<Read>>()

  function read(folder: FinishedBackupFolder): Promise<Read> {
    const tooLarge = { kind: 'damaged', reason: 'its manifest is too large to be read beside the others' } as const
    const readPromise =
      readCache.get(folder.backup) ??
      (fitting.has(folder.backup) ? readEvidence(store, cluster, folder, signers, cache) : Promise.resolve(tooLarge))
    readCache.set(folder.backup, readPromise)
    return readPromise
  }

  async function entryOf(folder: FinishedBackupFolder): Promise<CatalogEntry> {
    const referenceFolder = referenceByBackup.get(folder.backup)
    const [evidence, referenceBackup] = await Promise.all([read(folder), referenceFolder && read(referenceFolder)])
    if (evidence.kind !== 'whole') return { ...evidence, ...dateBackupByName(folder.backup) }
    const isTrusted = referenceBackup?.kind === 'whole' && referenceBackup.signed.by === 'trusted'
    return assessBackup({
      ...evidence,
      dating: determineBackupDate(evidence, isTrusted ? referenceBackup : undefined, futureIds.has(evidence.backup)),
    })
  }

  return {
    leftovers,

    async get(backupName) {
      const folder = finishedFolders.find(finishedFolder => finishedFolder.backup === backupName)
      return folder && entryOf(folder)
    },

    async *newestFirst() {
      const unread = finishedFolders
        .map(folder => ({ folder, ...getLatestPossibleBackupDate(folder, referenceByBackup.get(folder.backup)) }))
        .sort(compareBackupsOldestFirst)
      const pendingEntries: CatalogEntry[] = []
      while (unread.length + pendingEntries.length > 0) {
        const newestEntry = pendingEntries.sort(compareBackupsOldestFirst).at(-1)
        const rivals = newestEntry ? unread.filter(item => compareBackupsOldestFirst(item, newestEntry) > 0).length : 1
        if (rivals === 0) yield* pendingEntries.splice(-1).filter(entry => entry.kind !== 'foreign')
        else
          pendingEntries.push(
            ...(await mapParallel(unread.splice(-rivals), maxConcurrentStoreRequests, item => entryOf(item.folder))),
          )
      }
    },

    async all() {
      const catalogEntries = (await mapParallel(finishedFolders, maxConcurrentStoreRequests, entryOf)).toSorted(
        compareBackupsOldestFirst,
      )
      return {
        assessed: catalogEntries.filter(entry => entry.kind === 'whole'),
        archived: catalogEntries.flatMap(entry => (entry.kind === 'archived' ? { backup: entry.backup } : [])),
        damaged: catalogEntries.flatMap(entry =>
          entry.kind === 'damaged' ? { backup: entry.backup, why: entry.reason } : [],
        ),
        foreign: catalogEntries.flatMap(entry =>
          entry.kind === 'foreign' ? { backup: entry.backup, clusterId: entry.clusterId } : [],
        ),
        leftovers,
      }
    },
  }
}

/** Returns the newest backup, whether good or not. @throws StoreError */
export async function findNewestCatalogEntry(
  catalog: BackupCatalog,
  excludedId?: string,
): Promise<CatalogEntryOfThisCluster | undefined> {
  for await (const entry of catalog.newestFirst()) if (entry.backup !== excludedId) return entry
  return undefined
}

/** Selects the manifests that fit into memory, smallest first, so that huge ones can't crowd out the real ones. */
function smallestFirst(folders: readonly BackupFolder[]): ReadonlySet<string> {
  const getManifestSize = ({ sizeByObjectName }: BackupFolder) => sizeByObjectName.get(manifestFileName) ?? 0
  const idsInBudget = new Set<string>()
  let bytesLeft = maxManifestBytesInAll
  for (const folder of folders.toSorted((a, b) => getManifestSize(a) - getManifestSize(b))) {
    bytesLeft -= getManifestSize(folder)
    if (bytesLeft < 0) break
    idsInBudget.add(folder.backup)
  }
  return idsInBudget
}

type Read = ({ readonly kind: 'whole' } & StoredEvidence) | Unreadable

/** Reads a backup's manifest, signature and records, skipping any that the listing shows to be absent. */
async function readEvidence(
  store: Store,
  cluster: ClusterNameAndId,
  folder: FinishedBackupFolder,
  signers: readonly TrustedSigner[],
  cache: BackupMetadataCache,
): Promise<Read> {
  const { backup, written, sizeByObjectName, hasArchivedObjects } = folder
  try {
    const cachedManifest = cache.manifests.get(backup)
    const result = cachedManifest ? { manifest: cachedManifest } : await readManifest(store, cluster.name, backup)
    if (!('manifest' in result)) return { kind: 'damaged', reason: result.problem }
    const { manifest } = result
    cache.manifests.set(backup, manifest)
    if (manifest.cluster.id !== cluster.id) return { kind: 'foreign', clusterId: manifest.cluster.id }
    const [signatureStatus, verified, restoredAt] = await Promise.all([
      sizeByObjectName.has(signatureFileName)
        ? (cache.signatures.get(backup) ?? checkBackupSignature(store, cluster.name, manifest, signers))
        : ({ by: 'nobody' } as const),
      folder.hasVerificationRecord ? readVerificationRecord(store, cluster, backup, signers) : undefined,
      folder.restoreRecordAt && readLastRestoreTime(store, cluster.name, backup, folder.restoreRecordAt),
    ])
    if (signatureStatus.by === 'trusted') cache.signatures.set(backup, signatureStatus)
    const verification = verified?.signed.by === 'trusted' ? verified : undefined
    const listingFields = { backup, written, sizes: sizeByObjectName, hasArchivedObjects }
    return { kind: 'whole', ...listingFields, manifest, signed: signatureStatus, verified, verification, restoredAt }
  } catch (error) {
    if (isObjectArchivedError(error)) return { kind: 'archived' }
    throw error
  }
}
