// Finds out whether an unreachable or disconnected agent can still come back.

import { errorMessage } from '../../../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../../../base/parallel.ts'
import { fetchRegistry } from '../../../clients/mesos/registry.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { agentIdScript } from '../../dcos/agent-id.ts'
import { fetchAgents, getAgentName, getMesosLeaderClient } from './mesos-leader.ts'
import type { AgentHost } from './unreachable-agents.ts'

export type LostAgentVerdict =
  /** The agent's host has a new id on its disk, so the old id will never register again. */
  | { readonly kind: 'replaced' }
  | { readonly kind: 'marked-gone' }
  | { readonly kind: 'unknown-to-mesos' }
  | { readonly kind: 'alive'; readonly why: string }
  | { readonly kind: 'unclear'; readonly why: string }

/**
 * Finds out whether a lost agent id can still register again.
 * @param host the agent's host, or null if unknown, in which case all inactive agents in the cluster file are checked
 */
export async function assessWhetherLostAgentCanReturn(
  ctx: ClusterContext,
  id: string,
  host: AgentHost | null,
): Promise<LostAgentVerdict> {
  const { agents, unreachable: unreachableAgents, gone } = await fetchRegistry(await getMesosLeaderClient(ctx))
  const registeredAgent = agents.find(candidate => candidate.id === id)
  // Mesos keeps a disconnected agent registered for minutes, and for ten more after each change of leader.
  const isDisconnected =
    registeredAgent && (await fetchAgents(ctx)).agents.some(agent => agent.id === id && agent.state === 'not active')
  if (registeredAgent && !isDisconnected)
    return { kind: 'alive', why: `it is registered (${registeredAgent.hostname})` }
  if (gone.some(goneAgent => goneAgent.id === id)) return { kind: 'marked-gone' }
  if (!registeredAgent && !unreachableAgents.some(candidate => candidate.id === id)) return { kind: 'unknown-to-mesos' }
  const idReadings = await mapParallel(host ? [host] : await listInactiveHosts(ctx), maxParallelNodes, candidateHost =>
    readAgentIdFromDisk(ctx, candidateHost),
  )
  const hostWithLostId = idReadings.find(diskIdReading => 'id' in diskIdReading && diskIdReading.id === id)
  if (hostWithLostId) return { kind: 'alive', why: `${hostWithLostId.node} still has this id on its disk` }
  const [agentIdReading] = idReadings
  if (!host || !agentIdReading) return { kind: 'unclear', why: 'its host is not known' }
  if ('why' in agentIdReading) return { kind: 'unclear', why: `${host.node} can't be checked: ${agentIdReading.why}` }
  if (agentIdReading.id !== '') return { kind: 'replaced' }
  return { kind: 'unclear', why: `${host.node} has no agent id on its disk, which may not be mounted` }
}

/** Agents of the cluster file that are not active in Mesos. */
async function listInactiveHosts(ctx: ClusterContext): Promise<readonly AgentHost[]> {
  const { agents } = await fetchAgents(ctx)
  const activeAddresses = new Set(agents.filter(({ state }) => state === 'active').map(({ address }) => address))
  return Object.keys(ctx.file.nodes)
    .filter(agentIp => !activeAddresses.has(agentIp))
    .map(address => ({ address, node: getAgentName(ctx, { address, id: address }) }))
}

/** Returns the agent id on the host's disk (empty if there is none), or why it can't be read. */
async function readAgentIdFromDisk(ctx: ClusterContext, { node, address }: AgentHost) {
  try {
    ctx.addAgents([{ name: node, address }])
    const agentSshHost = await ctx.hosts.host(node)
    const { stdout } = await agentSshHost.run(agentIdScript, {
      purpose: "reading the agent's id",
      runAs: 'root',
      timeoutMs: 15_000,
    })
    return { node, id: stdout.trim() }
  } catch (error) {
    return { node, why: errorMessage(error) }
  }
}
