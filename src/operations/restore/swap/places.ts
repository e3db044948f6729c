// Describes what a swap replaces on a master, and which unit it stops.
import { relative } from 'node:path/posix'
import type { ServiceData } from '../../../clients/ssh/other-user.ts'
import { escapeName, nodeBase } from '../../../clients/ssh/step-name.ts'
import { zookeeperOn } from '../../../cluster/context/kind.ts'
import type { World } from '../../../cluster/context/world.ts'
import { mesosMasterData, zookeeperOfMaster } from '../../../cluster/dcos/service-data.ts'
import { mesosDataOn } from '../../../cluster/discovery/mesos-data.ts'
import type { ReplacedData } from '../../../plan/actions.ts'
import type { ZookeeperServer } from '../../../plan/facts/zookeeper-server.ts'
import type { NodeName } from '../../../plan/types.ts'

export interface SwapTarget extends ServiceData {
  /** The service's port. Nothing may listen on it while the unit is stopped. */
  readonly port: number
  /** The folders to swap: each one's path below the root (or its own root), and its name in `new/` and `old/`. */
  readonly folders: readonly { readonly at: string; readonly name: string; readonly root?: string }[]
  /**
   * True if a prepared master must wait for the operator when it can't know which data the others use. Old and new
   * replicated logs must never mix. In ZooKeeper the new data wins, because it has the highest epoch (apache/zookeeper
   * FastLeaderElection, totalOrderPredicate).
   */
  readonly waits: boolean
}

function zookeeperTarget(server: ZookeeperServer): SwapTarget {
  const { root, logRoot, dataDir, dataLogDir } = server
  const snapshots = { at: relative(root, `${dataDir}/version-2`), name: 'snapshot' }
  const logs = {
    at: relative(logRoot, `${dataLogDir}/version-2`),
    name: 'transactions',
    ...(logRoot !== root && { root: logRoot }),
  }
  return { ...server, folders: dataLogDir === dataDir ? [snapshots] : [snapshots, logs], waits: false }
}

const all: { readonly [R in ReplacedData]: SwapTarget } = {
  zookeeper: zookeeperTarget(zookeeperOfMaster),
  'replicated-log': {
    ...mesosMasterData,
    port: 5050,
    folders: [
      { at: 'replicated_log', name: 'replicated_log' },
      { at: 'overlay_replicated_log', name: 'overlay_replicated_log' },
    ],
    waits: true,
  },
}

export const swapTargetOf = (what: ReplacedData): SwapTarget => all[what]

/** Returns the swap target with the actual paths on that master. */
export const swapTargetOn = async (world: World, node: NodeName, what: ReplacedData): Promise<SwapTarget> =>
  what === 'zookeeper'
    ? zookeeperTarget(zookeeperOn(world, node))
    : { ...all[what], ...(await mesosDataOn(world, node)) }

/** Returns the service's unit on a node. With several nodes, different names are joined with "or" for messages. */
export const unitOn = (world: World, what: ReplacedData, ...nodes: readonly NodeName[]): string =>
  [...new Set(nodes.map(node => (what === 'zookeeper' ? zookeeperOn(world, node) : all[what]).unit))].join(' or ')

/** Returns the root-owned folder that holds the swap's state files. */
export const stateFolderOf = (what: ReplacedData, run: string): string =>
  `${nodeBase}/${escapeName(run)}/restore-${what}`

/** Returns the folder for the new and old data. It is on the data's file system, and owned by the service's user. */
export const swapFolderOf = (what: ReplacedData, run: string, { root } = all[what]): string =>
  `${root}/.dcosctl-restore-${escapeName(run)}`

/** These suffixes are stored in the journal, and record which data the service runs with. */
const evidence = { new: 'with the new data', old: 'with the old data' } as const
export const startedWith = (unit: string, masters: readonly string[], data: keyof typeof evidence): string =>
  `${unit} runs on ${masters.join(', ')}, ${evidence[data]}`
export const isOldData = (said: string): boolean => said.endsWith(evidence.old)
export const isNewData = (said: string): boolean => said.endsWith(evidence.new)
