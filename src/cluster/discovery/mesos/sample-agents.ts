// Chooses the agents that checks log in to: all in a small cluster, a sample in a large one.

import { formatCount } from '../../../base/text/format.ts'
import { isAgentDeactivated } from '../../../plan/facts/agent-status.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { discoverAgents, getAgentName } from './mesos-leader.ts'

/** In a cluster with more agents than this, checks log in to only a sample. */
export const maxSampledAgents = 50

/**
 * Samples agents from each Mesos version, since each version of DC/OS has its own. Returns none if no master leads,
 * which another check reports.
 * @returns the sample as `agents`; a `sampleNote` about unchecked agents, if any; and the `drained` agents, which may
 * be switched off
 */
export async function sampleAgents(ctx: ClusterContext) {
  const allAgents = await discoverAgents(ctx).catch(() => undefined)
  if (!allAgents) return { agents: [], drained: [], sampleNote: 'agents not checked', areAgentsUnlisted: true }
  const drained = allAgents.filter(isAgentDeactivated).slice(0, maxSampledAgents)
  const undrainedAgents = allAgents.filter(agent => !isAgentDeactivated(agent))
  if (undrainedAgents.length <= maxSampledAgents) return { agents: undrainedAgents, drained }
  const byMesosVersion = Map.groupBy(
    undrainedAgents.filter(({ state }) => state === 'active'),
    ({ version }) => version,
  )
  const countPerVersion = Math.ceil(maxSampledAgents / Math.max(1, byMesosVersion.size))
  const agents = [...byMesosVersion.values()].flatMap(sameVersionAgents => sameVersionAgents.slice(0, countPerVersion))
  return {
    agents,
    drained,
    sampleNote: `${formatCount(undrainedAgents.length - agents.length, 'more agent')} not checked`,
  }
}

/**
 * In a small cluster, starts logging in to the agents in the cluster file while the masters are still being asked for
 * their list. Each login also prepares the session for the script that tries the masters' ports.
 */
export function startAgentLoginsInBackground(ctx: ClusterContext): void {
  const clusterFileAgents = Object.keys(ctx.file.nodes).map(address => ({
    address,
    name: getAgentName(ctx, { address, id: address }),
  }))
  if (clusterFileAgents.length > maxSampledAgents) return
  ctx.addAgents(clusterFileAgents)
  // Ignore a failed login here: the check that needs the agent reports it.
  for (const { name } of clusterFileAgents) ctx.hosts.host(name, 1).catch(() => {})
}
