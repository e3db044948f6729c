// Describes what a swap replaces on a master, and which unit it stops.
import { relative } from 'node:path/posix'
import { dcosctlDataDirOnNode } from '../../../base/node-data-dir.ts'
import type { ServiceDataLocation } from '../../../clients/ssh/other-user.ts'
import { escapeUnitName } from '../../../clients/ssh/step-name.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { getZookeeperServerSettings } from '../../../cluster/context/kind.ts'
import {
  dcosZookeeperServerSettings,
  defaultMesosMasterDataLocation,
  etcdDataLocation,
} from '../../../cluster/dcos/service-data.ts'
import { findMesosMasterDataLocation, type MesosDataLocation } from '../../../cluster/discovery/mesos/mesos-data.ts'
import type { RestoredDataKind } from '../../../plan/actions/restore.ts'
import type { ZookeeperServerSettings } from '../../../plan/facts/zookeeper-server.ts'
import type { NodeName } from '../../../plan/types.ts'

export interface SwappedServiceAndFolders extends ServiceDataLocation {
  /** The service's port. Nothing may listen on it while the unit is stopped. */
  readonly port: number
  readonly serviceFunctions?: string
  /** The folders or files to swap: each one's path below the root (or its own root), and its name in `new/` and `old/`. */
  readonly folders: readonly { readonly subpath: string; readonly name: string; readonly root?: string }[]
  /**
   * True if a prepared master must wait for the operator when it can't know which data the others use. Old and new
   * replicated logs must never mix, and an etcd with old data would confirm writes that are then lost. In ZooKeeper the new data wins, because it has the highest epoch (apache/zookeeper
   * FastLeaderElection, totalOrderPredicate).
   */
  readonly mustWait: boolean
  /** Set if `systemctl start` ends only once the service has a quorum, which the old data may never give it. */
  readonly startsOnlyWithQuorum?: true
}

function zookeeperTarget(serverSettings: ZookeeperServerSettings): SwappedServiceAndFolders {
  const { root, logDataFolder, dataDir, dataLogDir } = serverSettings
  const snapEntry = { subpath: relative(root, `${dataDir}/version-2`), name: 'snapshot' }
  const txnLogDir = {
    subpath: relative(logDataFolder, `${dataLogDir}/version-2`),
    name: 'transactions',
    ...(logDataFolder !== root && { root: logDataFolder }),
  }
  return { ...serverSettings, folders: dataLogDir === dataDir ? [snapEntry] : [snapEntry, txnLogDir], mustWait: false }
}

function mesosTarget(location: MesosDataLocation): SwappedServiceAndFolders {
  const { root, logDataFolder } = location
  const toFolder = (name: string) => ({ subpath: name, name })
  const overlay = { ...toFolder('overlay_replicated_log'), ...(logDataFolder !== root && { root: logDataFolder }) }
  return { ...location, port: 5050, folders: [toFolder('replicated_log'), overlay], mustWait: true }
}

const swapTargets: { readonly [R in RestoredDataKind]: SwappedServiceAndFolders } = {
  zookeeper: zookeeperTarget(dcosZookeeperServerSettings),
  'replicated-log': mesosTarget({
    ...defaultMesosMasterDataLocation,
    logDataFolder: defaultMesosMasterDataLocation.root,
  }),
  etcd: {
    ...etcdDataLocation,
    port: 2379,
    folders: ['default.etcd', 'initial-nodes', 'initial-state'].map(name => ({ subpath: name, name })),
    mustWait: true,
    startsOnlyWithQuorum: true,
  },
}

export const getDefaultSwappedServiceAndFolders = (dataKind: RestoredDataKind): SwappedServiceAndFolders =>
  swapTargets[dataKind]

/** Returns the swap target with the actual paths on that master. */
export const resolveSwappedServiceAndFolders = async (
  ctx: ClusterContext,
  node: NodeName,
  dataKind: RestoredDataKind,
): Promise<SwappedServiceAndFolders> =>
  dataKind === 'zookeeper'
    ? zookeeperTarget(getZookeeperServerSettings(ctx, node))
    : dataKind === 'replicated-log'
      ? mesosTarget(await findMesosMasterDataLocation(ctx, node))
      : swapTargets[dataKind]

/** Returns the service's unit on a node. With several nodes, different names are joined with "or" for messages. */
export const getSwappedServiceUnitName = (
  ctx: ClusterContext,
  kind: RestoredDataKind,
  ...nodes: readonly NodeName[]
): string =>
  [
    ...new Set(
      nodes.map(node => (kind === 'zookeeper' ? getZookeeperServerSettings(ctx, node) : swapTargets[kind]).unit),
    ),
  ].join(' or ')

/** Returns the root-owned folder that holds the swap's state files. */
export const getSwapStateFolder = (dataKind: RestoredDataKind, runId: string): string =>
  `${dcosctlDataDirOnNode}/${escapeUnitName(runId)}/restore-${dataKind}`

/** Returns the folder for the new and old data. It is on the data's file system, and owned by the service's user. */
export const getSwapDataFolder = (dataKind: RestoredDataKind, run: string, { root } = swapTargets[dataKind]): string =>
  `${root}/.dcosctl-restore-${escapeUnitName(run)}`
