// Plans `disk --prune`: lists what may be deleted on each node, without changing anything.

import { buildFreeDiskPlan } from '../../../runbooks/free-disk.ts'
import { refusedError } from '../../base/errors.ts'
import { formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { omitFalse } from '../../plan/builders.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { lossNote, type Note } from '../../plan/notes.ts'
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
  { nodes, noAgents }: DiskMeasurements,
  onlyMount?: string,
): DcosPlan | undefined {
  if (noAgents !== undefined)
    throw refusedError(
      `The agents can't be listed: ${noAgents}.`,
      suggest`free the masters only:  dcosctl disk --prune --masters`,
    )
  const measuredNodes = nodes.flatMap(measurement => {
    const address = ctx.nodes.get(measurement.node)?.address
    return 'error' in measurement || address === undefined ? [] : [{ ...measurement, address }]
  })
  const { plannedNodes, includesAllItems } = pickBiggestItems(
    onlyMount === undefined ? measuredNodes : filterByMount(onlyMount.replace(/(.)\/+$/, '$1'), measuredNodes),
  )
  const itemsPerKind = plannedNodes.flatMap(({ itemsByKind }) => [...itemsByKind])
  if (itemsPerKind.length === 0) return undefined
  const deletesKind = (wantedKind: string) => itemsPerKind.some(([itemKind]) => itemKind === wantedKind)
  const failedNodes = nodes.flatMap(measurement => ('error' in measurement ? [measurement.node] : []))
  const { disk } = ctx.file
  return buildFreeDiskPlan({
    cluster: ctx.file.cluster,
    limits: getDiskPruneLimits(ctx),
    nodes: plannedNodes,
    mayLackZookeeper: onlyMount !== undefined && deletesKind('zookeeper'),
    notes: omitFalse<Note>(
      lossNote('Only what is listed here is deleted, and only if it is still unused and unchanged by then.'),
      deletesKind('images') &&
        'Docker downloads an image again when a task needs it. Layers that images share are counted more than once.',
      deletesKind('sandboxes') && lossNote('Sandboxes contain the output of finished tasks. No backup contains it.'),
      deletesKind('packages') &&
        `The active packages, those of the version before, and all from the last ${disk.packagesAfter} are kept.`,
      deletesKind('journal') && `The journal of the last ${disk.journalAfter} is kept.`,
      deletesKind('zookeeper') &&
        `The newest ${disk.zookeeperSnapshots} snapshots of ZooKeeper and the logs that they need are kept.`,
      (!includesAllItems || itemsPerKind.some(([, items]) => items.length >= maxDeletableItemsPerKind)) &&
        'There is more than one run can delete. Run it again for the rest.',
      failedNodes.length > 0 && `Not included, because they can't be reached: ${formatShortList(failedNodes)}.`,
    ),
  })
}

/**
 * Keeps only the items on one mount point.
 * @throws DcosctlError REFUSED if no node has such a disk
 */
function filterByMount<N extends NodeDisksAndDeletableItems>(mount: string, nodes: readonly N[]): readonly N[] {
  const knownMounts = new Set(nodes.flatMap(({ disks }) => disks.map(disk => disk.mount)))
  if (!knownMounts.has(mount))
    throw refusedError(
      `dcosctl knows nothing to delete on ${mount}, only on ${formatShortList([...knownMounts]) || 'nodes that answer'}.`,
      suggest`see the disks:  dcosctl disk`,
    )
  return nodes.map(node => ({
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
  nodes: readonly N[],
): { readonly plannedNodes: readonly N[]; readonly includesAllItems: boolean } {
  const allItems = nodes.flatMap(({ itemsByKind }) =>
    [...itemsByKind].flatMap(([itemKind, items]) => (itemKind === 'zookeeper' ? [] : items)),
  )
  if (allItems.length <= maxPlannedItems) return { plannedNodes: nodes, includesAllItems: true }
  const biggestItems = new Set(allItems.toSorted((a, b) => b.bytes - a.bytes).slice(0, maxPlannedItems))
  const plannedNodes = nodes.map(measuredNode => ({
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
