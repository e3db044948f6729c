// Measures each SDK service's data in ZooKeeper: its size, its age, and whether a client is connected.

import { readCtime, readCzxid, readEphemeralOwner, readMtime } from '../../clients/zookeeper/batch/stat.ts'
import { type WalkedZnodeData, walkZnodeData } from '../../clients/zookeeper/walk/walk.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { readSdkServiceIds, type SdkServiceIds } from '../../cluster/dcos/scheduler-znodes.ts'
import { serviceZnodePrefix } from '../../cluster/dcos/service-name.ts'
import { withBatchClient } from '../../cluster/discovery/zookeeper/zookeeper-batch-client.ts'
import { maxZxid } from '../../formats/zookeeper/choose-files.ts'
import { formatHex } from '../../formats/zookeeper/damage.ts'
import { znodeKeyToPath } from '../../formats/zookeeper/print-tree.ts'

export interface ServiceZnodeSummary {
  readonly path: string
  readonly znodes: number
  readonly bytes: number
  /** The creation time of the service's top znode, in ISO 8601. */
  readonly created: string
  /** The time of the last change to any of its znodes, in ISO 8601. */
  readonly changed: string
  /** The number of ephemeral znodes. Each belongs to a live process, such as the scheduler's lock. */
  readonly held: number
  /** The zxid that created the newest of its znodes. */
  readonly newestCzxid: string
}

export interface ServiceZnodeScan {
  /** Each service's znodes, keyed by the name after `/dcos-service-`. */
  readonly summaryByService: ReadonlyMap<string, ServiceZnodeSummary>
  /** The ids in each service's znodes. It also has the services whose znodes can't be read. */
  readonly idsByService: ReadonlyMap<string, readonly SdkServiceIds[]>
  /** Paths that the cluster file's ZooKeeper user may not read. */
  readonly unreadable: readonly string[]
  /** The zxid of the last transaction that the scan saw. */
  readonly lastZxid: bigint
}

interface ServiceTally {
  readonly createdMs: number
  znodes: number
  bytes: number
  changedMs: number
  held: number
  newestCzxid: bigint
}

export async function scanServiceZnodes(ctx: ClusterContext): Promise<ServiceZnodeScan> {
  const tallyByService = new Map<string, ServiceTally>()
  const idsByService = new Map<string, SdkServiceIds[]>()
  const addIds = (key: string, path: string, data: Uint8Array | null) =>
    idsByService.getOrInsertComputed(key, () => []).push(...readSdkServiceIds(znodeKeyToPath(path), data))
  const { unreadable, bounds: zxidBounds } = await withBatchClient(ctx, batchClient =>
    walkZnodeData(batchClient, '/', {
      isWanted: candidatePath => candidatePath.startsWith(serviceZnodePrefix),
      onZnode: znode => {
        if (znode.path === '/') return
        const key = getServiceKey(znode.path)
        add(
          tallyByService.getOrInsertComputed(key, () => createTally(znode)),
          znode,
        )
        addIds(key, znode.path, znode.data)
      },
    }),
  )
  for (const path of unreadable) if (path !== '/') addIds(getServiceKey(path), path, null)
  const summaryByService = new Map([...tallyByService].map(([key, tally]) => [key, summarize(key, tally)]))
  return { summaryByService, idsByService, unreadable: unreadable.map(znodeKeyToPath), lastZxid: zxidBounds.last }
}

const getServiceKey = (path: string): string =>
  znodeKeyToPath(path.split('/', 2).join('/')).slice(serviceZnodePrefix.length)

const createTally = ({ stat }: WalkedZnodeData): ServiceTally => ({
  createdMs: readCtime(stat),
  znodes: 0,
  bytes: 0,
  changedMs: 0,
  held: 0,
  newestCzxid: 0n,
})

function add(tally: ServiceTally, { data, stat }: WalkedZnodeData): void {
  tally.znodes++
  tally.bytes += data?.length ?? 0
  tally.changedMs = Math.max(tally.changedMs, readMtime(stat))
  if (readEphemeralOwner(stat) !== 0n) tally.held++
  tally.newestCzxid = maxZxid(tally.newestCzxid, readCzxid(stat))
}

const summarize = (key: string, { znodes, bytes, held, ...tally }: ServiceTally): ServiceZnodeSummary => ({
  path: serviceZnodePrefix + key,
  znodes,
  bytes,
  created: new Date(tally.createdMs).toISOString(),
  changed: new Date(tally.changedMs).toISOString(),
  held,
  newestCzxid: formatHex(tally.newestCzxid),
})
