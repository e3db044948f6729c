// Lists the parts of DC/OS that are installed on a node.

import type { World } from '../../../cluster/context/world.ts'
import { inventoryScript, readInventory } from '../../../cluster/dcos/inventory.ts'
import type { NodeStatus } from '../../../cluster/dcos/node.ts'
import { askAsRoot, askNode } from '../../../cluster/discovery/node.ts'
import type { NodeName } from '../../../plan/types.ts'

export type Inventory = NodeStatus & ReturnType<typeof readInventory> & { readonly name: NodeName }

export const inventoryOf = async (world: World, name: NodeName): Promise<Inventory> => ({
  name,
  ...(await askNode(world, name)),
  ...readInventory(
    await askAsRoot(world, name, inventoryScript, { purpose: 'listing what is installed', timeoutMs: 30_000 }),
  ),
})
