// Opens one side of a comparison: a backup, or the live cluster.

import { mkdtemp } from 'node:fs/promises'
import { join } from 'node:path'
import { DcosctlError, errorMessage, OperationError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { NodeError } from '../../clients/ssh/errors.ts'
import { decodeLogArchive } from '../../formats/replicated-log/archive.ts'
import { formatHex } from '../../formats/zookeeper/damage.ts'
import type { DataTree } from '../../formats/zookeeper/data-tree.ts'
import { rebuildAndVerifyZookeeperTree } from '../../formats/zookeeper/inspect.ts'
import { unpackZookeeperFiles } from '../../formats/zookeeper/unpack-files.ts'
import { isZookeeperObjectKind } from '../../plan/backup-objects.ts'
import type { ObjectContent } from '../../store/content.ts'
import { StoreError } from '../../store/store.ts'
import { convertApiCopyToFiles } from '../objects/api-copy-as-files.ts'
import { parseJsonStream } from '../objects/parse-json.ts'
import {
  extractReplicatedLogAgents,
  type NamedResourcesOfOneKind,
  parseMarathonResources,
  parseMesosFlagResources,
  parseMesosRegistryResources,
  parseMetronomeResources,
  versionsToDiffableResources,
} from './resources.ts'

/** An object to compare, read from a backup or from the live cluster. */
export interface DiffSourceObject {
  readonly name: string
  readonly kind: string
  readonly plainBytes: number | undefined
  /**
   * The number of nodes that have the object; set only for a live cluster. `open` skips a ZooKeeper member whose files
   * were unusable.
   */
  readonly sources?: number
  /** Describes the object. For a live cluster, call this only after reading all the data. */
  content(): ObjectContent
  open(): Promise<AsyncIterable<Uint8Array>>
}

export interface DiffSource {
  /** The backup's name, or `live`. */
  readonly name: string
  readonly label: string
  /** Who signed it, if it is a backup. */
  readonly signature?: string | undefined
  /** The chroot that its paths are below. */
  readonly chroot?: string
  readonly objects: readonly DiffSourceObject[]
  /** Versions by product name, such as `DC/OS` or `Mesos`. */
  readonly versions: Readonly<Record<string, string | undefined>>
}

interface OpenedState {
  readonly state: DataTree
  readonly zxid: bigint
  readonly znodes: number
  readonly serverVersion: string
  /** Set for a copy through the API that is not proven to be the state at `zxid`. */
  readonly isInexact?: true
}

export interface LoadedDiffSide extends Omit<DiffSource, 'objects' | 'versions'> {
  readonly zookeeper: OpenedState | undefined
  readonly resources: readonly NamedResourcesOfOneKind[]
}

/**
 * Reads all objects of one side of a comparison.
 * @throws DcosctlError CHECK_FAILED if an object is damaged or its state can't be verified; StoreError
 */
export async function loadDiffSide(
  source: DiffSource,
  folder: string,
  log: (text: string) => void,
): Promise<LoadedDiffSide> {
  let zookeeper: LoadedDiffSide['zookeeper']
  const resources: NamedResourcesOfOneKind[] = []
  for (const object of source.objects) {
    log(`${source.name}: ${object.name}`)
    try {
      if (isZookeeperObjectKind(object.kind)) zookeeper ??= await openStateOfAnySource(object, folder)
      else resources.push(...((await readers.get(object.kind)?.(await object.open())) ?? []))
    } catch (error) {
      throw damagedObjectError(source, object, error)
    }
  }
  const { name, label, signature, chroot = '', versions } = source
  const versionResources = versionsToDiffableResources({ ...versions, ZooKeeper: zookeeper?.serverVersion })
  return { name, label, signature, chroot, zookeeper, resources: [...versionResources, ...resources] }
}

/** The function that extracts resources from each kind of object. */
const readers: ReadonlyMap<string, (stream: AsyncIterable<Uint8Array>) => Promise<readonly NamedResourcesOfOneKind[]>> =
  new Map([
    ['replicated-logs', async plaintext => extractReplicatedLogAgents(await decodeLogArchive(plaintext))],
    ['mesos-registry', async plaintext => parseMesosRegistryResources(await parseJsonStream(plaintext))],
    ['mesos-flags', async plaintext => parseMesosFlagResources(await parseJsonStream(plaintext))],
    ['marathon-groups', async plaintext => parseMarathonResources(await parseJsonStream(plaintext))],
    ['metronome-jobs', async plaintext => parseMetronomeResources(await parseJsonStream(plaintext))],
  ])

/** The kinds of objects that a comparison reads. */
export const comparedObjectKinds: readonly string[] = ['zookeeper-files', 'zookeeper-znodes', ...readers.keys()]

/** Passes on errors from the store, a disk or a node unchanged. Any other error means that the object is damaged. */
function damagedObjectError({ name }: DiffSource, object: DiffSourceObject, error: unknown): unknown {
  const isKnown = error instanceof StoreError || error instanceof DcosctlError || error instanceof NodeError
  if (isKnown || (error instanceof Error && 'syscall' in error)) return error
  return new DcosctlError('CHECK_FAILED', {
    what: `${object.name} of ${name} can't be read: ${errorMessage(error)}.`,
    state: 'Nothing was changed.',
    next:
      object.sources === undefined
        ? [suggest`find out more:  dcosctl backup verify --open`, suggest`take another one:  dcosctl backup list`]
        : [suggest`find out more:  dcosctl check`],
    cause: error,
  })
}

async function openStateOfAnySource(object: DiffSourceObject, folder: string): Promise<OpenedState> {
  for (let sourcesLeft = object.sources ?? 1; ; sourcesLeft--) {
    try {
      if (object.kind === 'zookeeper-znodes') return await openStateOfApiCopy(object)
      return await openState(object, await mkdtemp(join(folder, 'zookeeper-')))
    } catch (error) {
      if (sourcesLeft === 1 || !(error instanceof OperationError)) throw error
    }
  }
}

async function openState(object: DiffSourceObject, folder: string): Promise<OpenedState> {
  const files = await unpackZookeeperFiles(await object.open(), folder)
  const content = object.content()
  if (content.kind !== 'zookeeper-files') throw new OperationError(`its content is ${content.kind}`)
  const inspection = await rebuildAndVerifyZookeeperTree(files, { fuzzEnd: BigInt(content.fuzzEnd) })
  if (inspection.claim === 'none') throw new OperationError(inspection.reason)
  const { state, zxid, claim } = inspection
  if (claim !== 'exact') throw new OperationError(`it is complete only up to ${formatHex(zxid)}`)
  return { state, zxid, znodes: state.totals.znodes, serverVersion: content.serverVersion }
}

async function openStateOfApiCopy(object: DiffSourceObject): Promise<OpenedState> {
  const { files, zxid, znodes, claim } = await convertApiCopyToFiles(await object.open())
  const content = object.content()
  if (content.kind !== 'zookeeper-znodes') throw new OperationError(`its content is ${content.kind}`)
  const inspection = await rebuildAndVerifyZookeeperTree(files, { fuzzEnd: zxid })
  if (inspection.claim === 'none') throw new OperationError(inspection.reason)
  const { serverVersion } = content
  return { state: inspection.state, zxid, znodes, serverVersion, ...(claim !== 'exact' && { isInexact: true }) }
}
