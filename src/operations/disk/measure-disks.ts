// Measures the nodes' disk usage and finds deletable items. Read-only.

import { errorMessage } from '../../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import { formatCount } from '../../base/text/format.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import type { NodeName } from '../../plan/types.ts'
import { type NodeSelection, resolveNodeSelection } from '../nodes/choose-nodes.ts'
import type { NodeDisksAndDeletableItems } from './node-disks.ts'
import { getDiskStrategy } from './strategy.ts'

/** A node's disks, or in `error` the reason why they couldn't be measured. */
type MeasuredNode = { readonly node: NodeName } & (NodeDisksAndDeletableItems | { readonly error: string })

export interface DiskMeasurements {
  readonly nodes: readonly MeasuredNode[]
  /** The reason why the agents couldn't be listed when all nodes were requested. A full disk may be the cause. */
  readonly noAgents?: string
}

/** Measures the selected nodes, or all nodes if none are selected. */
export async function measureDisks(ctx: ClusterContext, nodeSelection: NodeSelection): Promise<DiskMeasurements> {
  if (nodeSelection.names.length > 0 || nodeSelection.masters || nodeSelection.agents)
    return { nodes: await measureNodes(ctx, await resolveNodeSelection(ctx, nodeSelection)) }
  if (!getDiskStrategy(ctx).hasAgents) return { nodes: await measureNodes(ctx, listMasterNames(ctx)) }

  const nodesOrError = await resolveNodeSelection(ctx, { names: [], masters: true, agents: true }).catch(errorMessage)
  if (typeof nodesOrError !== 'string') return { nodes: await measureNodes(ctx, nodesOrError) }
  return { nodes: await measureNodes(ctx, listMasterNames(ctx)), noAgents: nodesOrError }
}

async function measureNodes(ctx: ClusterContext, nodeNames: readonly NodeName[]): Promise<readonly MeasuredNode[]> {
  const { measure } = getDiskStrategy(ctx)
  using progressLine = ctx.reporter.startProgress()
  let doneCount = 0
  const advance = () => progressLine.show(`Measuring disks: ${doneCount++} of ${formatCount(nodeNames.length, 'node')}`)
  advance()
  return await mapParallel(nodeNames, maxParallelNodes, async (node): Promise<MeasuredNode> => {
    const disksOrError = await measure(ctx, node).catch((error: unknown) => ({ error: errorMessage(error) }))
    advance()
    return { node, ...disksOrError }
  })
}
