// Measures the nodes' disk usage and finds deletable items. Read-only.

import { errorMessage } from '../../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import { formatCount } from '../../base/text/format.ts'
import { createProgressLine } from '../../base/text/progress-line.ts'
import { durationToSeconds } from '../../cluster/config/time-limits.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { runAsRootOnNode } from '../../cluster/discovery/nodes/node.ts'
import type { DiskPruneLimits } from '../../plan/actions/node.ts'
import type { NodeName } from '../../plan/types.ts'
import { type NodeSelection, resolveNodeSelection } from '../nodes/choose-nodes.ts'
import { measureMemberDisks } from './member-disks.ts'
import { keptMemberSnapshotCount } from './member-files.ts'
import {
  getMeasureVariables,
  measureDisksScript,
  measureScriptTimeoutMs,
  type NodeDisksAndDeletableItems,
  parseNodeDisks,
} from './node-disks.ts'

/** A node's disks, or in `error` the reason why they couldn't be measured. */
type MeasuredNode = { readonly node: NodeName } & (NodeDisksAndDeletableItems | { readonly error: string })

export function getDiskPruneLimits({ file }: Pick<ClusterContext, 'file'>): DiskPruneLimits {
  if (file.members) return { packages: 0, containers: 0, journal: 0, snapshots: keptMemberSnapshotCount }

  const { packagesAfter: packageAge, containersAfter, journalAfter, zookeeperSnapshots: keptSnapshotCount } = file.disk
  return {
    packages: durationToSeconds(packageAge),
    containers: durationToSeconds(containersAfter),
    journal: durationToSeconds(journalAfter),
    snapshots: keptSnapshotCount,
  }
}

export interface DiskMeasurements {
  readonly nodes: readonly MeasuredNode[]
  /** The reason why the agents couldn't be listed when all nodes were requested. A full disk may be the cause. */
  readonly noAgents?: string
}

/** Measures the selected nodes, or all nodes if none are selected. */
export async function measureDisks(ctx: ClusterContext, nodeSelection: NodeSelection): Promise<DiskMeasurements> {
  if (nodeSelection.names.length > 0 || nodeSelection.masters || nodeSelection.agents)
    return { nodes: await measureNodes(ctx, await resolveNodeSelection(ctx, nodeSelection)) }
  if (ctx.file.members) return { nodes: await measureNodes(ctx, listMasterNames(ctx)) }

  const nodesOrError = await resolveNodeSelection(ctx, { names: [], masters: true, agents: true }).catch(errorMessage)
  if (typeof nodesOrError !== 'string') return { nodes: await measureNodes(ctx, nodesOrError) }
  return { nodes: await measureNodes(ctx, listMasterNames(ctx)), noAgents: nodesOrError }
}

async function measureNodes(ctx: ClusterContext, nodeNames: readonly NodeName[]): Promise<readonly MeasuredNode[]> {
  const measure = ctx.file.members ? measureMemberDisks : measureDcosNode
  const progressLine = createProgressLine(process.stderr)
  let doneCount = 0
  const advance = () => progressLine.show(`Measuring disks: ${doneCount++} of ${formatCount(nodeNames.length, 'node')}`)
  advance()
  const measurements = await mapParallel(nodeNames, maxParallelNodes, async (node): Promise<MeasuredNode> => {
    const disksOrError = await measure(ctx, node).catch((error: unknown) => ({ error: errorMessage(error) }))
    advance()
    return { node, ...disksOrError }
  })
  progressLine.close()
  return measurements
}

async function measureDcosNode(ctx: ClusterContext, node: NodeName): Promise<NodeDisksAndDeletableItems> {
  const variables = getMeasureVariables(getDiskPruneLimits(ctx))
  const options = { purpose: 'measuring its disks', variables, timeoutMs: measureScriptTimeoutMs }
  return parseNodeDisks(await runAsRootOnNode(ctx, node, measureDisksScript, options))
}
