// Opens one side of a comparison: a backup, or the live cluster.

import { mkdtemp } from 'node:fs/promises'
import { join } from 'node:path'
import { because, DcosctlError, Failed } from '../../base/errors.ts'
import { NodeError } from '../../clients/ssh/errors.ts'
import { decodeLogArchive } from '../../formats/replicated-log/archive.ts'
import { hex } from '../../formats/zookeeper/damage.ts'
import { inspect } from '../../formats/zookeeper/inspect.ts'
import type { DataTree } from '../../formats/zookeeper/large-state.ts'
import { unpackFiles } from '../../formats/zookeeper/unpack-files.ts'
import type { Content } from '../../store/content.ts'
import { StoreError } from '../../store/store.ts'
import { parseJson } from '../objects/parse-json.ts'
import { readFlags, readLogAgents, readMarathon, readMetronome, readRegistry, readVersions } from './read-resources.ts'
import type { Resources } from './resources.ts'

/** An object to compare, read from a backup or from the live cluster. */
export interface SourceObject {
  readonly name: string
  readonly kind: string
  readonly plainBytes: number | undefined
  /**
   * The number of nodes that have the object; set only for a live cluster. `open` skips a ZooKeeper member whose files
   * were unusable.
   */
  readonly sources?: number
  /** Describes the object. For a live cluster, call this only after reading all the data. */
  content(): Content
  open(): Promise<AsyncIterable<Uint8Array>>
}

export interface DiffSource {
  /** The backup's name, or `live`. */
  readonly name: string
  readonly says: string
  readonly objects: readonly SourceObject[]
  /** Versions by product name, such as `DC/OS` or `Mesos`. */
  readonly versions: Readonly<Record<string, string | undefined>>
}

interface OpenedState {
  readonly state: DataTree
  readonly zxid: bigint
  readonly znodes: number
  readonly serverVersion: string
}

export interface OpenedSnapshot {
  readonly name: string
  readonly says: string
  readonly zookeeper: OpenedState | undefined
  readonly resources: readonly Resources[]
}

/**
 * Reads all objects of one side of a comparison.
 * @throws DcosctlError CHECK_FAILED if an object is damaged or its state can't be verified; StoreError
 */
export async function openSnapshot(
  source: DiffSource,
  folder: string,
  say: (text: string) => void,
): Promise<OpenedSnapshot> {
  let zookeeper: OpenedSnapshot['zookeeper']
  const resources: Resources[] = []
  for (const object of source.objects) {
    say(`${source.name}: ${object.name}`)
    try {
      if (object.kind === 'zookeeper-files') zookeeper ??= await openStateOfAnySource(object, folder)
      else resources.push(...((await readers.get(object.kind)?.(await object.open())) ?? []))
    } catch (error) {
      throw damagedObject(source, object, error)
    }
  }
  const { name, says, versions } = source
  const ZooKeeper = zookeeper?.serverVersion
  return { name, says, zookeeper, resources: [...readVersions({ ...versions, ZooKeeper }), ...resources] }
}

/** The function that extracts resources from each kind of object. */
const readers: ReadonlyMap<string, (plain: AsyncIterable<Uint8Array>) => Promise<readonly Resources[]>> = new Map([
  ['replicated-logs', async plain => readLogAgents(await decodeLogArchive(plain))],
  ['mesos-registry', async plain => readRegistry(await parseJson(plain))],
  ['mesos-flags', async plain => readFlags(await parseJson(plain))],
  ['marathon-groups', async plain => readMarathon(await parseJson(plain))],
  ['metronome-jobs', async plain => readMetronome(await parseJson(plain))],
])

/** The kinds of objects that a comparison reads. */
export const wantedKinds: readonly string[] = ['zookeeper-files', ...readers.keys()]

/** Passes on errors from the store, a disk or a node unchanged. Any other error means that the object is damaged. */
function damagedObject({ name }: DiffSource, object: SourceObject, error: unknown): unknown {
  const told = error instanceof StoreError || error instanceof DcosctlError || error instanceof NodeError
  if (told || (error instanceof Error && 'syscall' in error)) return error
  return new DcosctlError('CHECK_FAILED', {
    what: `${object.name} of ${name} can't be read: ${because(error)}.`,
    state: 'Nothing was changed.',
    next:
      object.sources === undefined
        ? ['find out more:  dcosctl backup verify --open', 'take another one:  dcosctl backup list']
        : ['find out more:  dcosctl check'],
    cause: error,
  })
}

async function openStateOfAnySource(object: SourceObject, folder: string): Promise<OpenedState> {
  for (let left = object.sources ?? 1; ; left--) {
    try {
      return await openState(object, await mkdtemp(join(folder, 'zookeeper-')))
    } catch (error) {
      if (left === 1 || !(error instanceof Failed)) throw error
    }
  }
}

async function openState(object: SourceObject, folder: string): Promise<OpenedState> {
  const files = await unpackFiles(await object.open(), folder)
  const content = object.content()
  if (content.kind !== 'zookeeper-files') throw new Failed(`its content is ${content.kind}`)
  const inspection = await inspect(files, { fuzzEnd: BigInt(content.fuzzEnd) })
  if (inspection.claim === 'none') throw new Failed(inspection.reason)
  const { state, zxid, claim } = inspection
  if (claim !== 'exact') throw new Failed(`it is complete only up to ${hex(zxid)}`)
  return { state, zxid, znodes: state.totals.znodes, serverVersion: content.serverVersion }
}
