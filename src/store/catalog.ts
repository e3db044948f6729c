// The backups in a store, assessed and sorted. The store is listed once, and everything else is read on demand.

import { errorMessage } from '../base/errors.ts'
import { mapParallel } from '../base/parallel.ts'
import { assessBackup, type BackupAssessment, type ManifestWithIntegrityInfo } from './assessment.ts'
import { type BackupFolder, type FinishedBackupFolder, isFinishedBackupFolder, listBackupFolders } from './folders.ts'
import { findLoss, isOfOlderRelease, measureBackup, type SharpLoss } from './loss.ts'
import {
  isBackupBeforeRestore,
  type Manifest,
  manifestFileName,
  maxManifestBytes,
  signatureFileName,
} from './manifest.ts'
import { type RestoreEffects, readNormalSizeRecord } from './normal-size-record.ts'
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
import { isBackupOfEmptyTree, isBackupWithZnodes } from './restorable.ts'
import { readLastRestoreTime } from './restored.ts'
import { checkBackupSignature, type SignatureStatus, type TrustedSigner } from './signed.ts'
import { isFaultOfOneObject, isObjectArchivedError, type Store } from './store.ts'
import { readVerificationRecord, type VerificationRecordWithSignature } from './verified.ts'

/**
 * The total size of the manifests held in memory: enough for nearly 10,000 real ones. Anyone with write access could
 * add huge ones.
 */
const maxManifestBytesInAll = 128 * maxManifestBytes

export const closedFolderReason = 'this account may not read its folder'
export const lostManifestReason = `${manifestFileName} is missing`

interface StoredEvidence
  extends ManifestWithIntegrityInfo,
    Pick<FinishedBackupFolder, 'backup' | 'written' | 'hasArchivedObjects'> {
  readonly written: Date
  /** The verification record, whoever signed it. */
  readonly verified: VerificationRecordWithSignature | undefined
  /** The time at which a restore last read this backup. */
  readonly restoredAt: Date | undefined
  /** What restores have made normal since this backup. */
  readonly afterRestore?: RestoreEffects | undefined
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
  /** Those with which a restore has begun. They are not in `assessed`, and stand for no state of the cluster. */
  readonly beforeRestores?: readonly AssessedBackup[]
  readonly archived: readonly { readonly backup: string }[]
  readonly damaged: readonly { readonly backup: string; readonly why: string }[]
  readonly foreign: readonly { readonly backup: string; readonly clusterId: string }[]
  readonly leftovers: readonly Leftover[]
}

/** A folder that never had a manifest: a killed backup, or one that is being written now. */
type Leftover = Pick<BackupFolder, 'backup' | 'lastWrite' | 'bytes'>

/** The backups in one store. Methods throw StoreError. */
export interface BackupCatalog {
  readonly leftovers: readonly Leftover[]
  /** Returns a backup by name, or undefined if the store has no manifest for it. */
  get(backupName: string): Promise<CatalogEntry | undefined>
  /** Yields this cluster's backups, newest first, without `beforeRestores`. Each is read only when it is reached. */
  newestFirst(): AsyncGenerator<CatalogEntryOfThisCluster>
  /** Returns the backups with which a restore has begun, newest first, without reading the others. */
  beforeRestores(): Promise<readonly AssessedBackup[]>
  all(): Promise<BackupListing>
  /** Returns the backups that have a record of a verification, without reading the others. */
  verified(): Promise<readonly AssessedBackup[]>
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
  /** Returns the backups that this host has completed there, and that no prune has begun to delete. */
  listWrittenHere?(): Promise<readonly (string | undefined)[]>
  /** Lists a backup that can't be read as damaged, for a caller that reads it again and reports the cause. */
  readonly goesOnIfUnreadable?: true
}

/**
 * Lists the store, and returns a catalog that reads and assesses the cluster's backups on demand.
 * @throws StoreError
 */
export async function openCatalog(
  store: Store,
  cluster: ClusterNameAndId,
  catalogOptions: CatalogOptions,
): Promise<BackupCatalog> {
  const { signers, now = new Date(), cache = createBackupMetadataCache() } = catalogOptions
  const backupFolders = await listBackupFolders(store, cluster.name)
  const writtenHere = backupFolders.every(isFinishedBackupFolder) ? [] : await catalogOptions.listWrittenHere?.()
  const wasComplete = (folder: BackupFolder) => folder.hasLostManifest || writtenHere?.includes(folder.backup)
  const finishedFolders = backupFolders
    .map(folder => (!folder.written && wasComplete(folder) ? { ...folder, written: folder.lastWrite } : folder))
    .filter(isFinishedBackupFolder)
  const foldersWithoutManifest = backupFolders
    .filter(folder => !folder.written && !wasComplete(folder))
    .map(({ backup, lastWrite, bytes }) => ({ backup, lastWrite, bytes }))
  const dateReferenceByBackup = pairMisdatedBackupsWithReferences(finishedFolders, now)
  const futureDated = findFutureDatedBackups(finishedFolders, now)
  const idsThatFit = smallestFirst(finishedFolders)
  const evidenceByBackupId = new Map<string, Promise<Read>>()

  function read(folder: FinishedBackupFolder): Promise<Read> {
    const tooLarge = { kind: 'damaged', reason: 'its manifest is too large to be read beside the others' } as const
    if (folder.isClosed) return Promise.resolve({ kind: 'damaged', reason: closedFolderReason })
    const readOrSkip = () =>
      readEvidence(store, cluster, folder, signers, cache).catch((error: unknown): Read => {
        if (catalogOptions.goesOnIfUnreadable && isFaultOfOneObject(error))
          return { kind: 'damaged', reason: errorMessage(error) }
        throw error
      })
    const evidencePromise =
      evidenceByBackupId.get(folder.backup) ??
      (idsThatFit.has(folder.backup) ? readOrSkip() : Promise.resolve(tooLarge))
    evidenceByBackupId.set(folder.backup, evidencePromise)
    return evidencePromise
  }

  /** 0.9 recorded no verdict, but failed the backup of an emptied tree. Such a backup stays suspect. */
  async function findUnrecordedLosses(manifest: Manifest): Promise<{ losses?: readonly SharpLoss[] }> {
    if (!isOfOlderRelease(manifest) || !isBackupOfEmptyTree(manifest)) return {}
    const dated = (other: Manifest) => ({ ...dateBackupByName(other.backup), manifest: other })
    const lastWithZnodes = (await mapParallel(finishedFolders, maxConcurrentStoreRequests, read))
      .flatMap(other => (other.kind === 'whole' && isBackupWithZnodes(other.manifest) ? other.manifest : []))
      .findLast(other => compareBackupsOldestFirst(dated(other), dated(manifest)) < 0)
    const before = lastWithZnodes && measureBackup(lastWithZnodes).znodes
    const loss = before && findLoss('znodes', { atMost: 0 }, { ...before, backup: lastWithZnodes.backup })
    return loss ? { losses: [loss] } : {}
  }

  async function entryOf(folder: FinishedBackupFolder): Promise<CatalogEntry> {
    const referenceFolder = dateReferenceByBackup.get(folder.backup)
    const [evidence, referenceBackup] = await Promise.all([read(folder), referenceFolder && read(referenceFolder)])
    if (evidence.kind !== 'whole') return { ...evidence, ...dateBackupByName(folder.backup) }
    const trustsRef = referenceBackup?.kind === 'whole' && referenceBackup.signed.by === 'trusted'
    return assessBackup({
      ...evidence,
      ...(await findUnrecordedLosses(evidence.manifest)),
      dating: determineBackupDate(evidence, trustsRef ? referenceBackup : undefined, futureDated.has(evidence.backup)),
    })
  }

  return {
    leftovers: foldersWithoutManifest,

    async get(backupName) {
      const folder = finishedFolders.find(finishedFolder => finishedFolder.backup === backupName)
      return folder && entryOf(folder)
    },

    async *newestFirst() {
      const unread = finishedFolders
        .filter(folder => !isBackupBeforeRestore(folder))
        .map(folder => ({ folder, ...getLatestPossibleBackupDate(folder, dateReferenceByBackup.get(folder.backup)) }))
        .sort(compareBackupsOldestFirst)
      const readButUnyielded: CatalogEntry[] = []
      while (unread.length + readButUnyielded.length > 0) {
        const newestRead = readButUnyielded.sort(compareBackupsOldestFirst).at(-1)
        const readCount = newestRead ? unread.filter(({ takenAt }) => takenAt >= newestRead.takenAt).length : 1
        if (readCount === 0) yield* readButUnyielded.splice(-1).filter(catalogEntry => catalogEntry.kind !== 'foreign')
        else
          readButUnyielded.push(
            ...(await mapParallel(unread.splice(-readCount), maxConcurrentStoreRequests, item => entryOf(item.folder))),
          )
      }
    },

    async beforeRestores() {
      const entries = await mapParallel(
        finishedFolders.filter(isBackupBeforeRestore),
        maxConcurrentStoreRequests,
        entryOf,
      )
      return entries.filter(entry => entry.kind === 'whole').toSorted((a, b) => compareBackupsOldestFirst(b, a))
    },

    async verified() {
      const folders = finishedFolders.filter(folder => folder.hasVerificationRecord && !isBackupBeforeRestore(folder))
      return (await mapParallel(folders, maxConcurrentStoreRequests, entryOf)).filter(entry => entry.kind === 'whole')
    },

    async all() {
      const catalogEntries = (await mapParallel(finishedFolders, maxConcurrentStoreRequests, entryOf)).toSorted(
        compareBackupsOldestFirst,
      )
      const whole = catalogEntries.filter(catalogEntry => catalogEntry.kind === 'whole')
      return {
        assessed: whole.filter(entry => !isBackupBeforeRestore(entry)),
        ...(whole.some(isBackupBeforeRestore) && { beforeRestores: whole.filter(isBackupBeforeRestore) }),
        archived: catalogEntries.flatMap(entry => (entry.kind === 'archived' ? { backup: entry.backup } : [])),
        damaged: catalogEntries.flatMap(catalogEntry =>
          catalogEntry.kind === 'damaged' ? { backup: catalogEntry.backup, why: catalogEntry.reason } : [],
        ),
        foreign: catalogEntries.flatMap(catalogEntry =>
          catalogEntry.kind === 'foreign' ? { backup: catalogEntry.backup, clusterId: catalogEntry.clusterId } : [],
        ),
        leftovers: foldersWithoutManifest,
      }
    },
  }
}

/** Returns the newest backup, whether good or not. @throws StoreError */
export async function findNewestCatalogEntry(
  catalog: BackupCatalog,
  excludedBackupId?: string,
): Promise<CatalogEntryOfThisCluster | undefined> {
  for await (const entry of catalog.newestFirst()) if (entry.backup !== excludedBackupId) return entry
  return undefined
}

/** Selects the manifests that fit into memory, smallest first, so that huge ones can't crowd out the real ones. */
function smallestFirst(backupFolders: readonly BackupFolder[]): ReadonlySet<string> {
  const getManifestSize = ({ sizeByObjectName }: BackupFolder) => sizeByObjectName.get(manifestFileName) ?? 0
  const backupIdsWithinBudget = new Set<string>()
  let budgetBytesLeft = maxManifestBytesInAll
  for (const folder of backupFolders.toSorted((a, b) => getManifestSize(a) - getManifestSize(b))) {
    budgetBytesLeft -= getManifestSize(folder)
    if (budgetBytesLeft < 0) break
    backupIdsWithinBudget.add(folder.backup)
  }
  return backupIdsWithinBudget
}

type Read = ({ readonly kind: 'whole' } & StoredEvidence) | Unreadable

/** Reads a backup's manifest, signature and records, skipping any that the listing shows to be absent. */
async function readEvidence(
  store: Store,
  cluster: ClusterNameAndId,
  backupFolder: FinishedBackupFolder,
  signers: readonly TrustedSigner[],
  metadataCache: BackupMetadataCache,
): Promise<Read> {
  const { backup: name, written, sizeByObjectName, hasArchivedObjects } = backupFolder
  try {
    const cachedManifest = metadataCache.manifests.get(name)
    const manifestRead = cachedManifest ? { manifest: cachedManifest } : await readManifest(store, cluster.name, name)
    if (!('manifest' in manifestRead))
      return { kind: 'damaged', reason: manifestRead.missing ? lostManifestReason : manifestRead.problem }
    const { manifest } = manifestRead
    metadataCache.manifests.set(name, manifest)
    if (manifest.cluster.id !== cluster.id) return { kind: 'foreign', clusterId: manifest.cluster.id }
    const [signatureStatus, verified, restoredAt, afterRestore] = await Promise.all([
      sizeByObjectName.has(signatureFileName)
        ? (metadataCache.signatures.get(name) ?? checkBackupSignature(store, cluster.name, manifest, signers))
        : ({ by: 'nobody' } as const),
      backupFolder.hasVerificationRecord ? readVerificationRecord(store, cluster, name, signers) : undefined,
      backupFolder.restoreRecordAt && readLastRestoreTime(store, cluster.name, name, backupFolder.restoreRecordAt),
      backupFolder.hasNormalSizeRecord ? readNormalSizeRecord(store, cluster, name, signers) : undefined,
    ])
    if (signatureStatus.by === 'trusted') metadataCache.signatures.set(name, signatureStatus)
    const verification = verified?.signed.by === 'trusted' ? verified : undefined
    const listingFields = { backup: name, written, sizes: sizeByObjectName, hasArchivedObjects }
    const records = { verified, verification, restoredAt, afterRestore }
    return { kind: 'whole', ...listingFields, manifest, signed: signatureStatus, ...records }
  } catch (error) {
    if (isObjectArchivedError(error)) return { kind: 'archived' }
    throw error
  }
}
