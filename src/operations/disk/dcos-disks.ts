// Measures the disks of DC/OS' nodes, plans what to delete from them, and deletes it.

import { buildFreeDiskPlan } from '../../../runbooks/free-disk.ts'
import { OperationError } from '../../base/errors.ts'
import { readScript } from '../../base/shell/script.ts'
import { durationToSeconds } from '../../cluster/config/time-limits.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { runAsRootOnNode } from '../../cluster/discovery/nodes/node.ts'
import type { DiskPruneLimits } from '../../plan/actions/node.ts'
import type { ActionOf } from '../../plan/actions.ts'
import { omitFalse } from '../../plan/builders.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { type Note, uncomparedLossNote } from '../../plan/notes.ts'
import type { NodeName } from '../../plan/types.ts'
import {
  getDeletableVariables,
  getMeasureVariables,
  maxDeletableItemsPerKind,
  measureDisksScript,
  measureScriptTimeoutMs,
  type NodeDisksAndDeletableItems,
  type NodeItems,
  parseNodeDisks,
} from './node-disks.ts'
import { onlyListedNote, type PruneRequest, runAgainNote } from './prune-request.ts'

const deleteFromDiskScript = readScript(import.meta, 'scripts/delete.sh')

const timeoutsMs = { look: 60_000, delete: 30 * 60_000 } as const

function getPruneLimits({ file }: ClusterContext): DiskPruneLimits {
  const { packagesAfter: packageAge, containersAfter, journalAfter, zookeeperSnapshots: keptSnapshotCount } = file.disk
  return {
    packages: durationToSeconds(packageAge),
    containers: durationToSeconds(containersAfter),
    journal: durationToSeconds(journalAfter),
    snapshots: keptSnapshotCount,
  }
}

export async function measureDcosNode(ctx: ClusterContext, node: NodeName): Promise<NodeDisksAndDeletableItems> {
  const variables = getMeasureVariables(getPruneLimits(ctx))
  const options = { purpose: 'measuring its disks', variables, timeoutMs: measureScriptTimeoutMs }
  return parseNodeDisks(await runAsRootOnNode(ctx, node, measureDisksScript, options))
}

export function planForDcosNodes(
  ctx: ClusterContext,
  { nodes, includesAllItems, isOneMount, lossNotes }: PruneRequest,
): DcosPlan {
  const kindAndItemsPairs = nodes.flatMap(({ itemsByKind }) => [...itemsByKind])
  const willDeleteKind = (wantedKind: string) => kindAndItemsPairs.some(([itemKind]) => itemKind === wantedKind)
  const { disk: diskConfig } = ctx.file

  return buildFreeDiskPlan({
    cluster: ctx.file.cluster,
    limits: getPruneLimits(ctx),
    nodes,
    mayLackZookeeper: isOneMount && willDeleteKind('zookeeper'),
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
}

export async function lookOrDeleteOnDcosNode(
  ctx: ClusterContext,
  { kind, limits }: ActionOf<'free-disk'>,
  { node, items }: NodeItems,
  scriptMode: 'look' | 'delete',
): Promise<readonly string[]> {
  const scriptOutput = await runAsRootOnNode(ctx, node, deleteFromDiskScript, {
    purpose: 'deleting unused files',
    variables: { ...getDeletableVariables(limits), kind, how: scriptMode },
    stdin: Buffer.from(items.map(({ identity, name }) => `${identity}\t${name}\n`).join('')),
    timeoutMs: timeoutsMs[scriptMode],
  })
  const outputLines = scriptOutput.split('\n').filter(line => line !== '')
  if (outputLines.at(-1) !== 'end') throw new OperationError('the script that deletes from its disks did not finish')
  return outputLines.slice(0, -1)
}
