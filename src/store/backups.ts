// Lists the backups in a store and reads their manifests.

import { mapParallel } from '../base/parallel.ts'
import { collected } from './bytes.ts'
import { isBackupId, largestManifest, type Manifest, ManifestError, manifestName, parseManifest } from './manifest.ts'
import { isNotFound, type Store } from './store.ts'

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
  /** When the store received each manifest, by its own clock. */
  readonly written: ReadonlyMap<string, Date>
  /** Backups whose manifest can't be read. */
  readonly damaged: readonly Damaged[]
  /** Backups of another cluster with the same name. Never touched. */
  readonly foreign: readonly Foreign[]
  /** Folders without a manifest: killed backups, or one that is being written now. */
  readonly leftovers: readonly Leftover[]
}

type Read =
  | { readonly is: 'whole'; readonly manifest: Manifest; readonly written: Date }
  | ({ readonly is: 'damaged' } & Damaged)
  | ({ readonly is: 'foreign' } & Foreign)

/** Manifests that were read before. They never change. */
export type KnownManifests = Map<string, Manifest>

const readAtOnce = 8

/** Reads every manifest that is not in `known` yet. @throws StoreError */
export async function listBackups(store: Store, cluster: Cluster, known: KnownManifests = new Map()): Promise<Backups> {
  const folders = await foldersOf(store, cluster.name)
  const finished = folders.flatMap(({ written, ...folder }) => (written === undefined ? [] : { ...folder, written }))
  const fit = smallestFirst(finished)
  const read = await mapParallel(finished, readAtOnce, async (folder): Promise<Read> => {
    if (fit.has(folder.backup)) return readOne(store, cluster, folder, known)
    return { is: 'damaged', backup: folder.backup, why: 'its manifest is too large to be read beside the others' }
  })
  return {
    whole: read.flatMap(one => (one.is === 'whole' ? one.manifest : [])),
    written: new Map(finished.map(({ backup, written }) => [backup, written])),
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
  for (const { backup, written } of (await foldersOf(store, cluster.name)).toReversed()) {
    if (written !== undefined) yield await readOne(store, cluster, { backup, written }, new Map())
  }
}

async function readOne(
  store: Store,
  cluster: Cluster,
  { backup, written }: { readonly backup: string; readonly written: Date },
  known: KnownManifests,
): Promise<Read> {
  const before = known.get(backup)
  const seen = before === undefined ? await readManifest(store, cluster.name, backup) : { manifest: before }
  if (!('manifest' in seen)) return { is: 'damaged', backup, why: seen.problem }
  const { manifest } = seen
  known.set(backup, manifest)
  return manifest.cluster.id === cluster.id
    ? { is: 'whole', manifest, written }
    : { is: 'foreign', backup, clusterId: manifest.cluster.id }
}

interface Folder {
  readonly backup: string
  /** When its manifest was written; undefined if it has none. */
  readonly written: Date | undefined
  readonly manifestBytes: number
  readonly lastWrite: Date
  readonly bytes: number
}

/** Oldest first. */
async function foldersOf(store: Store, cluster: string): Promise<readonly Folder[]> {
  const folders = new Map<string, Folder>()
  const add = (key: string, modified: Date, size: number) => {
    const [, backup = '', ...rest] = key.split('/')
    if (!isBackupId(backup) || rest.length === 0) return
    const { written, manifestBytes = 0, lastWrite = modified, bytes = 0 } = folders.get(backup) ?? {}
    const isManifest = size > 0 && rest.join('/') === manifestName
    folders.set(backup, {
      backup,
      written: isManifest ? modified : written,
      manifestBytes: isManifest ? size : manifestBytes,
      lastWrite: modified > lastWrite ? modified : lastWrite,
      bytes: bytes + size,
    })
  }
  for await (const { key, modified, bytes } of store.list(`${cluster}/`)) add(key, modified, bytes)
  for await (const { key, since } of store.unfinished(`${cluster}/`)) add(key, since, 0)
  return [...folders.values()].sort((a, b) => (a.backup < b.backup ? -1 : 1))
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
