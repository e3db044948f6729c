// Plans `disk --prune`: lists what may be deleted on each node, without changing anything.

import { buildFreeDiskPlan, buildFreeMemberDisksPlan } from '../../../runbooks/free-disk.ts'
import { refusedError } from '../../base/errors.ts'
import { formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { omitFalse } from '../../plan/builders.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { addReportNote, type Note, uncomparedLossNote } from '../../plan/notes.ts'
import type { NodeName } from '../../plan/types.ts'
import { type DiskMeasurements, getDiskPruneLimits } from './measure-disks.ts'
import { maxDeletableMemberFiles } from './member-files.ts'
import { isDeletableKindOnMount, maxDeletableItemsPerKind, type NodeDisksAndDeletableItems } from './node-disks.ts'
import { describeRefusal, listRefusals } from './refusals.ts'

/** The most items to delete in one plan, because the whole plan is held in memory and written to the journal. */
const maxPlannedItems = 20_000

const onlyListedNote = uncomparedLossNote(
  'Only what is listed here is deleted, and only if it is still unused and unchanged by then.',
)
const runAgainNote = 'There is more than one run can delete. Run it again for the rest.'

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
  const kindAndItemsPairs = plannedNodes.flatMap(({ itemsByKind }) => [...itemsByKind])
  if (kindAndItemsPairs.length === 0) return undefined
  if (ctx.file.members) return addLeftOutNodes(planForMembers(ctx, plannedNodes, lossNotes), measurements)

  const willDeleteKind = (wantedKind: string) => kindAndItemsPairs.some(([itemKind]) => itemKind === wantedKind)
  const { disk: diskConfig } = ctx.file
  const plan = buildFreeDiskPlan({
    cluster: ctx.file.cluster,
    limits: getDiskPruneLimits(ctx),
    nodes: plannedNodes,
    mayLackZookeeper: mountFilter !== undefined && willDeleteKind('zookeeper'),
    notes: omitFalse<Note>(
      onlyListedNote,
      ...(willDeleteKind('zookeeper') ? lossNotes : []),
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
        runAgainNote,
    ),
  })
  return addLeftOutNodes(plan, measurements)
}

function planForMembers(
  ctx: ClusterContext,
  members: readonly (NodeDisksAndDeletableItems & { readonly node: NodeName; readonly address: string })[],
  lossNotes: readonly Note[],
): DcosPlan {
  const limits = getDiskPruneLimits(ctx)
  const hasMore = members.some(({ itemsByKind }) => itemsByKind.get('zookeeper')?.length === maxDeletableMemberFiles)

  return buildFreeMemberDisksPlan({
    cluster: ctx.file.cluster,
    limits,
    nodes: members,
    hasFullDisk: members.some(({ hasFullDisk }) => hasFullDisk),
    notes: omitFalse<Note>(
      onlyListedNote,
      ...lossNotes,
      `Each member keeps its newest ${limits.snapshots} snapshots that decode, and the logs that they need. No server is stopped.`,
      hasMore && runAgainNote,
    ),
  })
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
