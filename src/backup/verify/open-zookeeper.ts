// Replays the ZooKeeper files of a backup and checks the manifest's claims.

import { Failed } from '../../base/errors.ts'
import { checkSnapshot, plainSnapshot } from '../../formats/zookeeper/check-snapshot.ts'
import { dataFiles } from '../../formats/zookeeper/choose-files.ts'
import { hex } from '../../formats/zookeeper/damage.ts'
import { inspect } from '../../formats/zookeeper/inspect.ts'
import type { DataTree } from '../../formats/zookeeper/large-state.ts'
import { type UnpackedFiles, unpackFiles } from '../../formats/zookeeper/unpack-files.ts'
import type { ContentOf } from '../../store/content.ts'
import { sayNote } from '../objects/zookeeper-digest.ts'

export interface ZookeeperOpened {
  readonly files: UnpackedFiles
  readonly zxid: bigint
  readonly fuzzEnd: bigint
  readonly znodes: number
  readonly transactions: number
}

/** Every DC/OS cluster has these znodes. */
const always = ['/cluster-id', '/mesos', '/marathon'] as const

/**
 * Unpacks and replays ZooKeeper's files, and compares the result with the manifest.
 * @throws Error that says which value differs
 */
export async function openZookeeper(
  plain: AsyncIterable<Uint8Array>,
  folder: string,
  content: ContentOf<'zookeeper-files'>,
  clusterId: string | undefined,
): Promise<ZookeeperOpened> {
  const files = await unpackFiles(plain, folder)
  const fuzzEnd = BigInt(content.fuzzEnd)
  const inspection = await inspect(files, { fuzzEnd })
  if (inspection.claim !== 'exact') {
    const why = inspection.claim === 'none' ? inspection.reason : `it is complete only up to ${hex(inspection.zxid)}`
    throw new Failed([why, ...inspection.notes.map(sayNote)].join('; '))
  }
  const { zxid, transactions, base, state } = inspection
  const found: Readonly<Record<string, unknown>> = {
    exactAt: hex(zxid),
    transactions,
    ...(base === undefined ? {} : await snapshotFacts(files, base)),
  }
  for (const [what, value] of Object.entries(found)) {
    if (what in content && content[what] !== value)
      throw new Failed(`${what}: the manifest says ${String(content[what])}, replayed it is ${String(value)}`)
  }
  if (clusterId !== undefined) await requireClusterZnodes(state, clusterId)
  return { files, fuzzEnd, zxid, transactions, znodes: state.totals.znodes }
}

async function snapshotFacts(files: UnpackedFiles, base: string): Promise<object> {
  const [snapshot] = dataFiles([base]).snapshots
  if (!snapshot) return {}
  const { seal } = await checkSnapshot(plainSnapshot(files.open(base), snapshot.compression))
  return { snapshotZxid: hex(snapshot.zxid), znodesInSnapshot: seal.znodes }
}

async function requireClusterZnodes(state: DataTree, clusterId: string): Promise<void> {
  const missing = new Set<string>(always)
  for await (const [key, { data }] of state.znodes()) {
    if (!missing.delete(key) || key !== '/cluster-id') continue
    const seen = data?.toString('utf8').trim() ?? ''
    if (seen !== clusterId) throw new Failed(`/cluster-id in it is ${seen}, the backup is of ${clusterId}`)
  }
  if (missing.size > 0) throw new Failed(`there is no ${[...missing].join(', no ')} in it`)
}
