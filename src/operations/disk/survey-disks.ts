// Measures the nodes' disk usage and finds deletable items. Read-only.

import { because } from '../../base/errors.ts'
import { mapParallel, nodesAtOnce } from '../../base/parallel.ts'
import { counted } from '../../base/text/list-some.ts'
import { progressLine } from '../../base/text/progress-line.ts'
import { seconds } from '../../cluster/config/time-limits.ts'
import { masterNames, type World } from '../../cluster/context/world.ts'
import { askAsRoot } from '../../cluster/discovery/node.ts'
import type { DiskLimits } from '../../plan/actions.ts'
import type { NodeName } from '../../plan/types.ts'
import { type ChosenNodes, chooseNodes } from '../nodes/choose-nodes.ts'
import { type NodeDisks, nodeDiskScript, readNodeDisks } from './node-disks.ts'

/** A node's disks, or in `error` the reason why they couldn't be measured. */
type SurveyedNode = { readonly node: NodeName } & (NodeDisks | { readonly error: string })

/** A large disk takes minutes to measure. */
const timeoutMs = 15 * 60_000

export function diskLimitsOf({ file }: Pick<World, 'file'>): DiskLimits {
  const { packagesAfter, containersAfter, journalAfter, zookeeperSnapshots: snapshots } = file.disk
  return {
    packages: seconds(packagesAfter),
    containers: seconds(containersAfter),
    journal: seconds(journalAfter),
    snapshots,
  }
}

/** Returns the limits as the first arguments of the disk scripts. */
export const limitArguments = ({ packages, containers, journal, snapshots }: DiskLimits): readonly string[] =>
  [packages, containers, journal, snapshots].map(String)

export interface SurveyedDisks {
  readonly nodes: readonly SurveyedNode[]
  /** The reason why the agents couldn't be listed when all nodes were requested. A full disk may be the cause. */
  readonly noAgents?: string
}

/** Measures the selected nodes, or all nodes if none are selected. */
export async function surveyDisks(world: World, flags: ChosenNodes): Promise<SurveyedDisks> {
  if (flags.names.length > 0 || flags.masters || flags.agents)
    return { nodes: await surveyNodes(world, await chooseNodes(world, flags)) }
  const all = await chooseNodes(world, { names: [], masters: true, agents: true }).catch(because)
  if (typeof all !== 'string') return { nodes: await surveyNodes(world, all) }
  return { nodes: await surveyNodes(world, masterNames(world)), noAgents: all }
}

async function surveyNodes(world: World, nodes: readonly NodeName[]): Promise<readonly SurveyedNode[]> {
  const args = limitArguments(diskLimitsOf(world))
  const line = progressLine(process.stderr)
  let answered = 0
  const tell = () => line.show(`Measuring disks: ${answered++} of ${counted(nodes.length, 'node')}`)
  tell()
  const surveyed = await mapParallel(nodes, nodesAtOnce, async (node): Promise<SurveyedNode> => {
    const disks = await disksOf(world, node, args).catch((error: unknown) => ({ error: because(error) }))
    tell()
    return { node, ...disks }
  })
  line.close()
  return surveyed
}

const disksOf = async (world: World, node: NodeName, args: readonly string[]): Promise<NodeDisks> =>
  readNodeDisks(await askAsRoot(world, node, nodeDiskScript, { purpose: 'measuring its disks', args, timeoutMs }))
