// Finds out whether an unreachable or disconnected agent can still come back.

import { because } from '../../base/errors.ts'
import { mapParallel, nodesAtOnce } from '../../base/parallel.ts'
import { registryOf } from '../../clients/mesos/registry.ts'
import type { World } from '../context/world.ts'
import { agentIdScript } from '../dcos/agent-id.ts'
import { leadingMesos, nameOfAgent, readAgents } from './mesos-leader.ts'
import type { AgentHost } from './unreachable-agents.ts'

export type AgentFate =
  /** The agent's host has a new id on its disk, so the old id will never register again. */
  | { readonly is: 'replaced' }
  | { readonly is: 'marked-gone' }
  | { readonly is: 'unknown-to-mesos' }
  | { readonly is: 'alive'; readonly why: string }
  | { readonly is: 'unclear'; readonly why: string }

/**
 * @param host the agent's host, or null if unknown, in which case all inactive agents in the cluster file are checked
 */
export async function agentFate(world: World, id: string, host: AgentHost | null): Promise<AgentFate> {
  const { agents, unreachable, gone } = await registryOf(await leadingMesos(world))
  const registered = agents.find(agent => agent.id === id)
  // Mesos keeps a disconnected agent registered for minutes, and for ten more after each change of leader.
  const isDisconnected =
    registered && (await readAgents(world)).agents.some(agent => agent.id === id && agent.standing === 'not active')
  if (registered && !isDisconnected) return { is: 'alive', why: `it is registered (${registered.hostname})` }
  if (gone.some(agent => agent.id === id)) return { is: 'marked-gone' }
  if (!registered && !unreachable.some(agent => agent.id === id)) return { is: 'unknown-to-mesos' }
  const seen = await mapParallel(host ? [host] : await inactiveHosts(world), nodesAtOnce, each => idOnDisk(world, each))
  const owner = seen.find(disk => 'id' in disk && disk.id === id)
  if (owner) return { is: 'alive', why: `${owner.node} still has this id on its disk` }
  const [disk] = seen
  if (!host || !disk) return { is: 'unclear', why: 'its host is not known' }
  if ('why' in disk) return { is: 'unclear', why: `${host.node} can't be checked: ${disk.why}` }
  if (disk.id !== '') return { is: 'replaced' }
  return { is: 'unclear', why: `${host.node} has no agent id on its disk, which may not be mounted` }
}

/** Agents of the cluster file that are not active in Mesos. */
async function inactiveHosts(world: World): Promise<readonly AgentHost[]> {
  const { agents } = await readAgents(world)
  const active = new Set(agents.filter(({ standing }) => standing === 'active').map(({ address }) => address))
  return Object.keys(world.file.nodes)
    .filter(address => !active.has(address))
    .map(address => ({ address, node: nameOfAgent(world, { address, id: address }) }))
}

/** Returns the agent id on the host's disk (empty if there is none), or why it can't be read. */
async function idOnDisk(world: World, { node, address }: AgentHost) {
  try {
    world.addAgents([{ name: node, address }])
    const host = await world.hosts.host(node)
    const { stdout } = await host.run(agentIdScript, {
      purpose: "reading the agent's id",
      as: 'root',
      timeoutMs: 15_000,
    })
    return { node, id: stdout.trim() }
  } catch (error) {
    return { node, why: because(error) }
  }
}
