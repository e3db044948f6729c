// Asks a node what it has of DC/OS.
import { inventoryScript, readInventory } from '../../dcos/inventory.ts'
import type { NodeStatus } from '../../dcos/node.ts'
import type { NodeName } from '../../plan/types.ts'
import { askAsRoot, askNode } from '../../survey/node.ts'
import type { World } from '../../world/world.ts'

export type Inventory = NodeStatus & ReturnType<typeof readInventory> & { readonly name: NodeName }

export const inventoryOf = async (world: World, name: NodeName): Promise<Inventory> => ({
  name,
  ...(await askNode(world, name)),
  ...readInventory(
    await askAsRoot(world, name, inventoryScript, { purpose: 'listing what is installed', timeoutMs: 30_000 }),
  ),
})
