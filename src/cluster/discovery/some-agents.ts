// Chooses the agents that checks log in to: all in a small cluster, a sample in a large one.

import { counted } from '../../base/text/list-some.ts'
import { isDeactivated } from '../../plan/facts/agent-standing.ts'
import type { World } from '../context/world.ts'
import { discoverAgents, nameOfAgent } from './mesos-leader.ts'

/** In a cluster with more agents than this, checks log in to only a sample. */
const most = 50

/**
 * Samples agents from each Mesos version, since each version of DC/OS has its own. Returns none if no master leads,
 * which another check reports.
 * @returns the sample as `agents`; `rest`, a note about unchecked agents, if any; and the `drained` agents, which may
 * be switched off
 */
export async function someAgents(world: World) {
  const found = await discoverAgents(world).catch(() => undefined)
  if (!found) return { agents: [], drained: [], rest: 'agents not checked' }
  const drained = found.filter(isDeactivated).slice(0, most)
  const all = found.filter(agent => !isDeactivated(agent))
  if (all.length <= most) return { agents: all, drained }
  const kinds = Map.groupBy(
    all.filter(({ standing }) => standing === 'active'),
    ({ version }) => version,
  )
  const ofEach = Math.ceil(most / Math.max(1, kinds.size))
  const agents = [...kinds.values()].flatMap(those => those.slice(0, ofEach))
  return { agents, drained, rest: `${counted(all.length - agents.length, 'more agent')} not checked` }
}

/**
 * In a small cluster, starts logging in to the agents in the cluster file while the masters are still being asked for
 * their list.
 */
export function beginAgentLogins(world: World): void {
  const agents = Object.keys(world.file.nodes).map(address => ({
    address,
    name: nameOfAgent(world, { address, id: address }),
  }))
  if (agents.length > most) return
  world.addAgents(agents)
  // Ignore a failed login here: the check that needs the agent reports it.
  for (const { name } of agents) world.hosts.host(name).catch(() => {})
}
