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
  /** Nobody may listen here while the unit is stopped. */
  readonly port: number
  /** Folders below the root or a root of their own, and their names in `new/` and `old/`. */
  readonly folders: readonly { readonly at: string; readonly name: string; readonly root?: string }[]
  /**
   * Whether a prepared master must wait for you if it can't know which data the others use. Old and
   * new replicated logs must never mix. In ZooKeeper the new data wins, because it has the highest
   * epoch (apache/zookeeper FastLeaderElection, totalOrderPredicate).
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

/** Where it is on that master. */
export const swapTargetOn = async (world: World, node: NodeName, what: ReplacedData): Promise<SwapTarget> =>
  what === 'zookeeper'
    ? zookeeperTarget(zookeeperOn(world, node))
    : { ...all[what], ...(await mesosDataOn(world, node)) }

/** Its unit on that node. For people, those of several nodes. */
export const unitOn = (world: World, what: ReplacedData, ...nodes: readonly NodeName[]): string =>
  [...new Set(nodes.map(node => (what === 'zookeeper' ? zookeeperOn(world, node) : all[what]).unit))].join(' or ')

/** Root's own files about the swap. */
export const stateFolderOf = (what: ReplacedData, run: string): string =>
  `${nodeBase}/${escapeName(run)}/restore-${what}`

/** On the file system of the data, and owned by its user. */
export const swapFolderOf = (what: ReplacedData, run: string, { root } = all[what]): string =>
  `${root}/.dcosctl-restore-${escapeName(run)}`

/** The journal keeps these endings, which say which data the service runs with. */
const evidence = { new: 'with the new data', old: 'with the old data' } as const
export const startedWith = (unit: string, masters: readonly string[], data: keyof typeof evidence): string =>
  `${unit} runs on ${masters.join(', ')}, ${evidence[data]}`
export const isOldData = (said: string): boolean => said.endsWith(evidence.old)
export const isNewData = (said: string): boolean => said.endsWith(evidence.new)
