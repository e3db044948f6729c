// Plans `disk --prune`: lists what may be deleted on each node, without changing anything.

import { buildFreeDiskPlan } from '../../../runbooks/free-disk.ts'
import { refusedError } from '../../base/errors.ts'
import { formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { omitFalse } from '../../plan/builders.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { addReportNote, type Note, uncomparedLossNote } from '../../plan/notes.ts'
import { type DiskMeasurements, getDiskPruneLimits } from './measure-disks.ts'
import { isDeletableKindOnMount, maxDeletableItemsPerKind, type NodeDisksAndDeletableItems } from './node-disks.ts'

/** The most items to delete in one plan, because the whole plan is held in memory and written to the journal. */
const maxPlannedItems = 20_000

/**
 * Returns the plan, or undefined if there is nothing to delete.
 * @throws DcosctlError REFUSED if the agents can't be listed
 */
export function planFreeDisk(
  ctx: ClusterContext,
  { nodes: measurements, noAgents: agentListError }: DiskMeasurements,
  mountFilter?: string,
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
  const kindAndItemsPairs = plannedNodes.flatMap(({ itemsByKind }) => [...itemsByKind])
  if (kindAndItemsPairs.length === 0) return undefined
  const willDeleteKind = (wantedKind: string) => kindAndItemsPairs.some(([itemKind]) => itemKind === wantedKind)
  const failedNodeNames = measurements.flatMap(measurement => ('error' in measurement ? [measurement.node] : []))
  const { disk: diskConfig } = ctx.file
  const plan = buildFreeDiskPlan({
    cluster: ctx.file.cluster,
    limits: getDiskPruneLimits(ctx),
    nodes: plannedNodes,
    mayLackZookeeper: mountFilter !== undefined && willDeleteKind('zookeeper'),
    notes: omitFalse<Note>(
      uncomparedLossNote('Only what is listed here is deleted, and only if it is still unused and unchanged by then.'),
      willDeleteKind('images') &&
        'Docker downloads an image again when a task needs it. Layers that images share are counted more than once.',
      willDeleteKind('sandboxes') &&
        uncomparedLossNote('Sandboxes contain the output of finished tasks. No backup contains it.'),
      willDeleteKind('packages') &&
        `The active packages, those of the version before, and all from the last ${diskConfig.packagesAfter} are kept.`,
      willDeleteKind('journal') && `The journal of the last ${diskConfig.journalAfter} is kept.`,
      willDeleteKind('zookeeper') &&
        `The newest ${diskConfig.zookeeperSnapshots} snapshots of ZooKeeper and the logs that they need are kept.`,
      (!includesAllItems || kindAndItemsPairs.some(([, items]) => items.length >= maxDeletableItemsPerKind)) &&
        'There is more than one run can delete. Run it again for the rest.',
    ),
  })
  return failedNodeNames.length === 0
    ? plan
    : addReportNote(plan, `Not included, because they can't be reached: ${formatShortList(failedNodeNames)}.`)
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
