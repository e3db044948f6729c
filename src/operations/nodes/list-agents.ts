// Lists each agent's state: both those registered in Mesos and those that are missing.

import { mapParallel, nodesAtOnce } from '../../base/parallel.ts'
import { inMaintenance } from '../../clients/mesos/agents.ts'
import type { World } from '../../cluster/context/world.ts'
import { discoverAgents, leadingMesos, type NamedAgent, nameOfAgent } from '../../cluster/discovery/mesos-leader.ts'
import { versionOn } from '../../cluster/discovery/node.ts'
import { unreachableAgents } from '../../cluster/discovery/unreachable-agents.ts'
import { compareNames } from '../../plan/facts/ranks.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ListedNode } from './listed-node.ts'

/**
 * Returns all agents, sorted by name.
 * @throws DcosctlError REFUSED if no master leads with a recovered registry
 */
export async function listAgents(world: World): Promise<readonly ListedNode[]> {
  const mesos = await leadingMesos(world)
  const [named, down, lost] = await Promise.all([discoverAgents(world), inMaintenance(mesos), unreachableAgents(world)])
  const listed = await mapParallel(named, nodesAtOnce, agent => registered(world, agent))
  const names = new Map(listed.map(agent => [agent.name, agent]))
  const add = (agent: ListedNode) => void (names.has(agent.name) || names.set(agent.name, agent))
  for (const address of down) add(missing(nameOfAgent(world, { address, id: address }), address, 'in maintenance'))
  for (const { id, host } of lost)
    add('node' in host ? missing(host.node, host.address, 'unreachable') : missing(id, null, 'unreachable'))
  for (const [address, { name }] of Object.entries(world.file.nodes))
    if (name !== undefined) add(missing(name, address, 'not registered'))
  return [...names.values()].toSorted((a, b) => compareNames(a.name, b.name))
}

async function registered(world: World, { name, address, standing, used }: NamedAgent): Promise<ListedNode> {
  // Don't log in to an inactive agent: it is often down, and the login would hang until the timeout.
  const version = standing === 'not active' ? null : ((await versionOn(world, name)) ?? null)
  return { name, address, role: 'agent', version, state: standing, leads: [], used }
}

const missing = (name: NodeName, address: string | null, state: ListedNode['state']): ListedNode => ({
  name,
  address,
  role: 'agent',
  version: null,
  state,
  leads: [],
  used: null,
})
