// Lists the backups in a store and reads their manifests.

import { mapParallel } from '../base/parallel.ts'
import { collected } from './bytes.ts'
import {
  isBackupId,
  largestManifest,
  type Manifest,
  ManifestError,
  manifestName,
  parseManifest,
  signatureName,
} from './manifest.ts'
import { isArchived, isNotFound, type Listed, type Store } from './store.ts'

/** Bytes of manifests in memory at once: nearly 10,000 real ones. Others may add huge ones. */
const mostInList = 128 * largestManifest

export interface Cluster {
  readonly name: string
  /** From the znode `/cluster-id`: tells apart clusters of the same name. */
  readonly id: string
}

interface Damaged {
  readonly backup: string
  readonly why: string
}

interface Foreign {
  readonly backup: string
  readonly clusterId: string
}

interface Leftover {
  readonly backup: string
  readonly lastWrite: Date
  readonly bytes: number
}

export interface Backups {
  /** Oldest first. */
  readonly whole: readonly Manifest[]
  /** Moved to Glacier: nothing is known about them until they are retrieved. */
  readonly archived: readonly { readonly backup: string }[]
  /** Backups whose manifest can't be read. */
  readonly damaged: readonly Damaged[]
  /** Backups of another cluster with the same name. Never touched. */
  readonly foreign: readonly Foreign[]
  /** Folders without a manifest: killed backups, or one that is being written now. */
  readonly leftovers: readonly Leftover[]
}

type Read =
  | { readonly is: 'whole'; readonly manifest: Manifest; readonly written: Date }
  | { readonly is: 'archived'; readonly backup: string }
  | ({ readonly is: 'damaged' } & Damaged)
  | ({ readonly is: 'foreign' } & Foreign)

/** Manifests that were read before. They never change. */
export type KnownManifests = Map<string, Manifest>

/** For small objects, where only the round trip counts. */
export const requestsAtOnce = 32

/**
 * Reads every manifest that is not in `known` yet. @throws StoreError
 * @param readMore is called for each whole backup of this cluster, in the same pass
 */
export async function listBackups(
  store: Store,
  cluster: Cluster,
  known: KnownManifests = new Map(),
  readMore?: ReadMore,
): Promise<Backups> {
  const folders = await foldersOf(store, cluster.name)
  const finished = folders.flatMap(({ written, ...folder }) => (written === undefined ? [] : { ...folder, written }))
  const fit = smallestFirst(finished)
  const read = await mapParallel(finished, requestsAtOnce, async (folder): Promise<Read> => {
    if (fit.has(folder.backup)) return readOne(store, cluster, folder, known, readMore)
    return { is: 'damaged', backup: folder.backup, why: 'its manifest is too large to be read beside the others' }
  })
  return {
    whole: read.flatMap(one => (one.is === 'whole' ? one.manifest : [])),
    archived: read.flatMap(one => (one.is === 'archived' ? { backup: one.backup } : [])),
    damaged: read.flatMap(one => (one.is === 'damaged' ? { backup: one.backup, why: one.why } : [])),
    foreign: read.flatMap(one => (one.is === 'foreign' ? { backup: one.backup, clusterId: one.clusterId } : [])),
    leftovers: folders.flatMap(({ written, backup, lastWrite, bytes }) =>
      written !== undefined ? [] : { backup, lastWrite, bytes },
    ),
  }
}

/** Real manifests are small: read first, they can't be crowded out by huge ones. */
function smallestFirst(folders: readonly Pick<Folder, 'backup' | 'manifestBytes'>[]): ReadonlySet<string> {
  const fit = new Set<string>()
  let left = mostInList
  for (const { backup, manifestBytes } of folders.toSorted((a, b) => a.manifestBytes - b.manifestBytes)) {
    left -= manifestBytes
    if (left < 0) break
    fit.add(backup)
  }
  return fit
}

/** Newest first. Reads each manifest only when you get to it. @throws StoreError */
export async function* newestFirst(store: Store, cluster: Cluster): AsyncGenerator<Read> {
  for (const { written, ...folder } of (await foldersOf(store, cluster.name)).toReversed()) {
    if (written !== undefined) yield await readOne(store, cluster, { ...folder, written }, new Map())
  }
}

type FinishedFolder = Folder & { readonly written: Date }
type ReadMore = (manifest: Manifest, folder: FinishedFolder) => Promise<void>

async function readOne(
  store: Store,
  cluster: Cluster,
  folder: FinishedFolder,
  known: KnownManifests,
  readMore?: ReadMore,
): Promise<Read> {
  const { backup, written } = folder
  try {
    const before = known.get(backup)
    const result = before === undefined ? await readManifest(store, cluster.name, backup) : { manifest: before }
    if (!('manifest' in result)) return { is: 'damaged', backup, why: result.problem }
    const { manifest } = result
    known.set(backup, manifest)
    if (manifest.cluster.id !== cluster.id) return { is: 'foreign', backup, clusterId: manifest.cluster.id }
    await readMore?.(manifest, folder)
    return { is: 'whole', manifest, written }
  } catch (error) {
    if (isArchived(error)) return { is: 'archived', backup }
    throw error
  }
}

/** What the listing alone says of a backup. */
interface Folder {
  readonly backup: string
  /** When the store received its manifest, by its own clock; undefined if it has none. */
  readonly written: Date | undefined
  readonly manifestBytes: number
  readonly lastWrite: Date
  readonly bytes: number
  /** Of the objects that are not empty. */
  readonly names: Set<string>
  readonly hasSignature: boolean
  readonly hasRecord: boolean
  /** When a restore last read it. */
  readonly restored: Date | undefined
  readonly hasArchivedObjects: boolean
}

/** Where `verify` records what it found. */
export const recordKey = (cluster: string, backup: string): string => `${cluster}/verified/${backup}.json`

/** Begins like the other record, so that every version deletes it with its backup. */
export const restoredKey = (cluster: string, backup: string): string => `${recordKey(cluster, backup)}.restored`

/** Oldest first. */
async function foldersOf(store: Store, cluster: string): Promise<readonly Folder[]> {
  const folders = new Map<string, Omit<Folder, 'hasRecord' | 'restored'>>()
  const records = new Map<string, Date>()
  const add = ({ key, modified, bytes, isInArchive }: Listed) => {
    const [, backup = '', ...rest] = key.split('/')
    const name = rest.join('/')
    const before = folders.get(backup)
    if (key.startsWith(recordKey(cluster, name.replace(/\.json.*/, '')))) records.set(key, modified)
    if (name === '' || !(before || isBackupId(backup))) return
    const isManifest = bytes > 0 && name === manifestName
    const names = before?.names ?? new Set<string>()
    if (bytes > 0) names.add(name)
    folders.set(backup, {
      backup,
      names,
      written: isManifest ? modified : before?.written,
      manifestBytes: isManifest ? bytes : (before?.manifestBytes ?? 0),
      lastWrite: before && before.lastWrite > modified ? before.lastWrite : modified,
      bytes: bytes + (before?.bytes ?? 0),
      hasSignature: before?.hasSignature || name === signatureName,
      hasArchivedObjects: before?.hasArchivedObjects || isInArchive === true,
    })
  }
  for await (const listed of store.list(`${cluster}/`)) add(listed)
  for await (const { key, since } of store.unfinished(`${cluster}/`)) add({ key, modified: since, bytes: 0 })
  return [...folders.values()]
    .map(folder => ({
      ...folder,
      hasRecord: records.has(recordKey(cluster, folder.backup)),
      restored: records.get(restoredKey(cluster, folder.backup)),
    }))
    .sort((a, b) => (a.backup < b.backup ? -1 : 1))
}

export type SeenManifest = { readonly manifest: Manifest } | { readonly problem: string; readonly missing: boolean }

/** Returns a missing or damaged manifest as such. @throws StoreError if the store fails */
export async function readManifest(store: Store, clusterName: string, backup: string): Promise<SeenManifest> {
  try {
    const bytes = await collected(await store.get(`${clusterName}/${backup}/${manifestName}`), largestManifest)
    const manifest = parseManifest(bytes)
    if (manifest.backup === backup) return { manifest }
    return { problem: `it is the manifest of ${manifest.backup}`, missing: false }
  } catch (error) {
    if (isNotFound(error)) return { problem: 'there is no manifest: this is not a backup', missing: true }
    if (error instanceof ManifestError || error instanceof RangeError) {
      return { problem: error.message, missing: false }
    }
    throw error
  }
}
