// Chooses the agents that checks log in to: all of a small cluster, a few of a large one.

import { counted } from '../../base/text/list-some.ts'
import { isDeactivated } from '../../plan/facts/agent-standing.ts'
import type { World } from '../context/world.ts'
import { discoverAgents, nameOfAgent } from './mesos-leader.ts'

/** More agents than this are not all logged in to. */
const most = 50

/**
 * Each version of DC/OS brings its own Mesos: of thousands of agents, a few with each version of Mesos speak for the others.
 * That no master leads is the verdict of another check.
 * @returns as `rest` why these are not all, if they are not; `drained`: others, which may be switched off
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

/** Logs in to the agents of a small cluster's file while the masters are still being asked for their list. */
export function beginAgentLogins(world: World): void {
  const agents = Object.keys(world.file.nodes).map(address => ({
    address,
    name: nameOfAgent(world, { address, id: address }),
  }))
  if (agents.length > most) return
  world.addAgents(agents)
  // The check that needs the agent reports its failure.
  for (const { name } of agents) world.hosts.host(name).catch(() => {})
}
