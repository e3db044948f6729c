// Measures the disks of an ensemble's member, and finds the old snapshots and logs on them.

import { errorMessage } from '../../base/errors.ts'
import { dcosctlDataDirOnNode } from '../../base/node-data-dir.ts'
import { readScript } from '../../base/shell/script.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getZookeeperServerSettings } from '../../cluster/context/kind.ts'
import { runAsRootOnNode } from '../../cluster/discovery/nodes/node.ts'
import type { NodeName } from '../../plan/types.ts'
import { findOldMemberFiles, type MemberData } from './member-files.ts'
import {
  measureScriptTimeoutMs,
  measureTimeoutSeconds,
  type NodeDisksAndDeletableItems,
  parseNodeDisks,
} from './node-disks.ts'

const measureMemberScript = readScript(import.meta, 'scripts/measure-member.sh')

export async function openMemberData(ctx: ClusterContext, node: NodeName): Promise<MemberData> {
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
