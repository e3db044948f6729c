// Lists each agent's state: both those registered in Mesos and those that are missing.

import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { findAgentsInMaintenance } from '../../cluster/discovery/mesos/maintenance.ts'
import { discoverAgents, type NamedAgent } from '../../cluster/discovery/mesos/mesos-leader.ts'
import { findUnreachableAgents } from '../../cluster/discovery/mesos/unreachable-agents.ts'
import { fetchNodeVersion } from '../../cluster/discovery/nodes/node.ts'
import { compareNamesNaturally } from '../../plan/facts/ranks.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ListedNode } from './listed-node.ts'

/**
 * Returns all agents, sorted by name.
 * @throws DcosctlError REFUSED if no master leads with a recovered registry
 */
export async function listAgents(ctx: ClusterContext): Promise<readonly ListedNode[]> {
  const [mesosAgents, maintenanceAgents, lostAgents] = await Promise.all([
    discoverAgents(ctx),
    findAgentsInMaintenance(ctx),
    findUnreachableAgents(ctx),
  ])
  const describedAgents = await mapParallel(mesosAgents, maxParallelNodes, agent => describeRegisteredAgent(ctx, agent))
  const agentByName = new Map(describedAgents.map(agent => [agent.name, agent]))
  const addIfAbsent = (agent: ListedNode) => void (agentByName.has(agent.name) || agentByName.set(agent.name, agent))
  for (const { node, address } of maintenanceAgents) addIfAbsent(describeMissingAgent(node, address, 'in maintenance'))
  for (const { id, host } of lostAgents)
    addIfAbsent(
      'node' in host
        ? describeMissingAgent(host.node, host.address, 'unreachable')
        : describeMissingAgent(id, null, 'unreachable'),
    )
  for (const [agentAddress, { name }] of Object.entries(ctx.file.nodes))
    if (name !== undefined) addIfAbsent(describeMissingAgent(name, agentAddress, 'not registered'))
  return [...agentByName.values()].toSorted((a, b) => compareNamesNaturally(a.name, b.name))
}

async function describeRegisteredAgent(
  ctx: ClusterContext,
  { name, address, state, utilization }: NamedAgent,
): Promise<ListedNode> {
  // Don't log in to an inactive agent: it is often down, and the login would hang until the timeout.
  const dcosVersion = state === 'not active' ? null : ((await fetchNodeVersion(ctx, name)) ?? null)
  return { name, address, role: 'agent', version: dcosVersion, state, leads: [], used: utilization }
}

const describeMissingAgent = (agentName: NodeName, address: string | null, state: ListedNode['state']): ListedNode => ({
  name: agentName,
  address,
  role: 'agent',
  version: null,
  state,
  leads: [],
  used: null,
})
