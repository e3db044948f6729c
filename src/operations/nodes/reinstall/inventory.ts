// Lists the parts of DC/OS that are installed on a node.

import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { nodeInventoryScript, parseNodeInventory } from '../../../cluster/dcos/inventory.ts'
import type { NodeStatus } from '../../../cluster/dcos/node.ts'
import { fetchNodeStatus, runAsRootOnNode } from '../../../cluster/discovery/nodes/node.ts'
import type { NodeName } from '../../../plan/types.ts'

export type NodeDcosInventory = NodeStatus & ReturnType<typeof parseNodeInventory> & { readonly name: NodeName }

export const fetchNodeDcosInventory = async (ctx: ClusterContext, name: NodeName): Promise<NodeDcosInventory> => ({
  name,
  ...(await fetchNodeStatus(ctx, name)),
  ...parseNodeInventory(
    await runAsRootOnNode(ctx, name, nodeInventoryScript, { purpose: 'listing what is installed', timeoutMs: 30_000 }),
  ),
})
