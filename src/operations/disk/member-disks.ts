// Measures the disks of an ensemble's members, plans which old snapshots and logs to delete, and deletes them.

import { buildFreeMemberDisksPlan } from '../../../runbooks/free-disk.ts'
import { errorMessage } from '../../base/errors.ts'
import { dcosctlDataDirOnNode } from '../../base/node-data-dir.ts'
import { readScript } from '../../base/shell/script.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getZookeeperServerSettings } from '../../cluster/context/kind.ts'
import { runAsRootOnNode } from '../../cluster/discovery/nodes/node.ts'
import type { ActionOf } from '../../plan/actions.ts'
import { omitFalse } from '../../plan/builders.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import type { Note } from '../../plan/notes.ts'
import type { NodeName } from '../../plan/types.ts'
import {
  deleteOldMemberFiles,
  findOldMemberFiles,
  keepExistingMemberFiles,
  keptMemberSnapshotCount,
  type MemberData,
  maxDeletableMemberFiles,
} from './member-files.ts'
import {
  measureScriptTimeoutMs,
  measureTimeoutSeconds,
  type NodeDisksAndDeletableItems,
  type NodeItems,
  parseNodeDisks,
} from './node-disks.ts'
import { onlyListedNote, type PruneRequest, runAgainNote } from './prune-request.ts'

const measureMemberScript = readScript(import.meta, 'scripts/measure-member.sh')

async function openMemberData(ctx: ClusterContext, node: NodeName): Promise<MemberData> {
  // The login finds the folders of a container.
  const host = await ctx.hosts.host(node)
  return { host, server: getZookeeperServerSettings(ctx, node) }
}

export async function measureMemberDisks(ctx: ClusterContext, node: NodeName): Promise<NodeDisksAndDeletableItems> {
  const member = await openMemberData(ctx, node)
  const { dataDir, dataLogDir } = member.server
  const output = await runAsRootOnNode(ctx, node, measureMemberScript, {
    purpose: 'measuring its disks',
    runAs: 'root-if-allowed',
    variables: { dataDir, dataLogDir, lockFolder: dcosctlDataDirOnNode, seconds: measureTimeoutSeconds },
    timeoutMs: measureScriptTimeoutMs,
  })
  const measured = { ...parseNodeDisks(output), hasFullDisk: /^full$/m.test(output) }

  const oldFiles = await findOldMemberFiles(member).catch((error: unknown) => ({
    refusal: `its files can't be read: ${errorMessage(error).replace(/\.$/, '')}`,
  }))
  if ('refusal' in oldFiles) return { ...measured, refusal: oldFiles.refusal }
  if (oldFiles.items.length === 0) return measured

  return { ...measured, itemsByKind: new Map([['zookeeper', oldFiles.items]]) }
}

export function planForMembers(ctx: ClusterContext, { nodes: members, lossNotes }: PruneRequest): DcosPlan {
  const limits = { packages: 0, containers: 0, journal: 0, snapshots: keptMemberSnapshotCount }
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

export async function lookOrDeleteOnMember(
  ctx: ClusterContext,
  _action: ActionOf<'free-disk'>,
  { node, items }: NodeItems,
  mode: 'look' | 'delete',
): Promise<readonly string[]> {
  const member = await openMemberData(ctx, node)
  if (mode === 'delete') await deleteOldMemberFiles(member, items)
  return (await keepExistingMemberFiles(member, items)).map(({ name }) => name)
}
