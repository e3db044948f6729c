// Measures each SDK service's data in ZooKeeper: its size, its age, and whether a client is connected.

import { readCtime, readCzxid, readEphemeralOwner, readMtime } from '../../clients/zookeeper/batch/stat.ts'
import { type WalkedZnode, walkZnodes } from '../../clients/zookeeper/walk/walk.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { readSdkServiceIds, type SdkServiceIds } from '../../cluster/dcos/scheduler-znodes.ts'
import { serviceZnodePrefix } from '../../cluster/dcos/service-name.ts'
import { withBatchClient } from '../../cluster/discovery/zookeeper-batch-client.ts'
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

export async function scanServiceZnodes(ctx: ClusterContext): Promise<ServiceZnodeScan> {
  const summaryByService = new Map<string, ServiceZnodeSummary>()
  const idsByService = new Map<string, readonly SdkServiceIds[]>()
  const addIds = (path: string, data: Uint8Array | null) => {
    const key = getServiceKey(path)
    if (path !== '/')
      idsByService.set(key, [...(idsByService.get(key) ?? []), ...readSdkServiceIds(znodeKeyToPath(path), data)])
  }
  const { unreadable, bounds: zxidBounds } = await withBatchClient(ctx, batchClient =>
    walkZnodes(batchClient, '/', {
      isWanted: candidatePath => candidatePath.startsWith(serviceZnodePrefix),
      onZnode: znode => {
        add(summaryByService, znode)
        addIds(znode.path, znode.data)
      },
    }),
  )
  for (const path of unreadable) addIds(path, null)
  return { summaryByService, idsByService, unreadable: unreadable.map(znodeKeyToPath), lastZxid: zxidBounds.last }
}

const getServiceKey = (path: string): string =>
  znodeKeyToPath(path.split('/', 2).join('/')).slice(serviceZnodePrefix.length)

function add(summaryByService: Map<string, ServiceZnodeSummary>, { path, data, stat }: WalkedZnode): void {
  if (path === '/') return
  const serviceKey = getServiceKey(path)
  const znodeMtimeIso = new Date(readMtime(stat)).toISOString()
  const serviceSummary = summaryByService.get(serviceKey) ?? {
    path: serviceZnodePrefix + serviceKey,
    znodes: 0,
    bytes: 0,
    created: new Date(readCtime(stat)).toISOString(),
    changed: znodeMtimeIso,
    held: 0,
    newestCzxid: '0x0',
  }
  summaryByService.set(serviceKey, {
    ...serviceSummary,
    znodes: serviceSummary.znodes + 1,
    bytes: serviceSummary.bytes + (data?.length ?? 0),
    changed: [znodeMtimeIso, serviceSummary.changed].sort()[1] ?? znodeMtimeIso,
    held: serviceSummary.held + (readEphemeralOwner(stat) === 0n ? 0 : 1),
    newestCzxid: formatHex(maxZxid(BigInt(serviceSummary.newestCzxid), readCzxid(stat))),
  })
}
