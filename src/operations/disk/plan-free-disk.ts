// Plans `disk --prune`: lists what may be deleted on each node, without changing anything.

import { refusedError } from '../../base/errors.ts'
import { formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { omitFalse } from '../../plan/builders.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { addReportNote, type Note } from '../../plan/notes.ts'
import type { DiskMeasurements } from './measure-disks.ts'
import { isDeletableKindOnMount, type NodeDisksAndDeletableItems } from './node-disks.ts'
import { describeRefusal, listRefusals } from './refusals.ts'
import { getDiskStrategy } from './strategy.ts'

/** The most items to delete in one plan, because the whole plan is held in memory and written to the journal. */
const maxPlannedItems = 20_000

/**
 * Returns the plan, or undefined if there is nothing to delete.
 * @param lossNotes what to say if ZooKeeper's old files are deleted
 * @throws DcosctlError REFUSED if the agents can't be listed
 */
export function planFreeDisk(
  ctx: ClusterContext,
  { nodes: measurements, noAgents: agentListError }: DiskMeasurements,
  mountFilter?: string,
  lossNotes: readonly Note[] = [],
): DcosPlan | undefined {
  if (agentListError !== undefined)
    throw refusedError(
      `The agents can't be listed: ${agentListError}.`,
      suggest`free the masters only:  dcosctl disk --prune --masters`,
    )
  const measuredNodes = measurements.flatMap(measurement => {
    const address = ctx.nodes.get(measurement.node)?.address
    return 'error' in measurement || address === undefined ? [] : [{ ...measurement, address }]
  })
  const { plannedNodes, includesAllItems } = pickBiggestItems(
    mountFilter === undefined ? measuredNodes : filterByMount(mountFilter.replace(/(.)\/+$/, '$1'), measuredNodes),
  )
  if (plannedNodes.every(({ itemsByKind }) => itemsByKind.size === 0)) return undefined

  const isOneMount = mountFilter !== undefined
  const plan = getDiskStrategy(ctx).buildPlan(ctx, { nodes: plannedNodes, includesAllItems, isOneMount, lossNotes })
  return addLeftOutNodes(plan, measurements)
}

function addLeftOutNodes(plan: DcosPlan, measurements: DiskMeasurements['nodes']): DcosPlan {
  const failedNodeNames = measurements.flatMap(measurement => ('error' in measurement ? [measurement.node] : []))
  const notes = omitFalse(
    failedNodeNames.length > 0 && `Not included, because they can't be reached: ${formatShortList(failedNodeNames)}.`,
    ...listRefusals(measurements).map(describeRefusal),
  )
  return notes.reduce((planSoFar, note) => addReportNote(planSoFar, note), plan)
}

/**
 * Keeps only the items on one mount point.
 * @throws DcosctlError REFUSED if no node has such a disk
 */
function filterByMount<N extends NodeDisksAndDeletableItems>(mount: string, measuredNodes: readonly N[]): readonly N[] {
  const knownMountPoints = new Set(measuredNodes.flatMap(({ disks }) => disks.map(disk => disk.mount)))
  if (!knownMountPoints.has(mount))
    throw refusedError(
      `dcosctl knows nothing to delete on ${mount}, only on ${formatShortList([...knownMountPoints]) || 'nodes that answer'}.`,
      suggest`see the disks:  dcosctl disk`,
    )
  return measuredNodes.map(node => ({
    ...node,
    itemsByKind: new Map([...node.itemsByKind].filter(([itemKind]) => isDeletableKindOnMount(node, itemKind, mount))),
  }))
}

type NodeDeletables = Pick<NodeDisksAndDeletableItems, 'itemsByKind'>

/**
 * Picks the biggest deletable items for the plan, up to its limit, plus all of ZooKeeper's files: a snapshot must not
 * outlive its logs.
 */
function pickBiggestItems<N extends NodeDeletables>(
  measuredNodes: readonly N[],
): { readonly plannedNodes: readonly N[]; readonly includesAllItems: boolean } {
  const nonZookeeperItems = measuredNodes.flatMap(({ itemsByKind }) =>
    [...itemsByKind].flatMap(([itemKind, items]) => (itemKind === 'zookeeper' ? [] : items)),
  )
  if (nonZookeeperItems.length <= maxPlannedItems) return { plannedNodes: measuredNodes, includesAllItems: true }
  const biggestItems = new Set(nonZookeeperItems.toSorted((a, b) => b.bytes - a.bytes).slice(0, maxPlannedItems))
  const plannedNodes = measuredNodes.map(measuredNode => ({
    ...measuredNode,
    itemsByKind: new Map(
      [...measuredNode.itemsByKind].flatMap(([itemKind, items]) => {
        const pickedItems = itemKind === 'zookeeper' ? items : items.filter(item => biggestItems.has(item))
        return pickedItems.length > 0 ? [[itemKind, pickedItems] as const] : []
      }),
    ),
  }))
  return { plannedNodes, includesAllItems: false }
}
