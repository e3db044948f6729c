// Finds the leading Mesos master and reads its list of agents.

import type { Service } from '../../clients/http/service.ts'
import { type MesosAgent, registeredAgents } from '../../clients/mesos/agents.ts'
import { isAddress } from '../../plan/facts/node-name.ts'
import type { NodeName } from '../../plan/types.ts'
import { plainName } from '../../plan/values.ts'
import { serviceOn, type World } from '../context/world.ts'
import { findLeader } from './find-leader.ts'
import { healthOf } from './master-health.ts'
import { sharedAnswer } from './shared-answer.ts'

/**
 * Returns the registered `agents`, active or not, and the number of `unreachable` ones.
 * @throws DcosctlError REFUSED if no master leads with a recovered registry
 */
export async function readAgents(world: World) {
  const leader = await leadingMaster(world)
  const [agents, { unreachable, used }] = await Promise.all([agentsAt(world, leader), healthOf(world, leader)])
  return { agents, unreachable, used }
}

/** Shared between callers, because every lane of a rolling upgrade needs this list, which may be long. */
const agentsAt = sharedAnswer(registeredAgents, 2000)

/** @throws DcosctlError REFUSED if no master leads with a recovered registry */
export async function leadingMaster(world: World): Promise<NodeName> {
  const { name } = await findLeader(world, {
    ask: async name => ({ name, health: await healthOf(world, name) }),
    leads: ({ health }) => health.standing === 'leading',
    who: 'Mesos master',
    how: ' with a recovered registry',
    next: 'find out more:  dcosctl check',
  })
  return name
}

/** @throws as `leadingMaster` */
export const leadingMesos = async (world: World): Promise<Service> =>
  serviceOn(world, await leadingMaster(world), 'mesos')

export interface NamedAgent extends MesosAgent {
  readonly name: NodeName
}

/** Returns the registered agents with their names, and adds them to the context so that they can be reached. */
export async function discoverAgents(world: World): Promise<readonly NamedAgent[]> {
  const { agents } = await readAgents(world)
  const named = agents.map(agent => ({ ...agent, name: nameOfAgent(world, agent) }))
  world.addAgents(named.filter(({ address }) => isAddress(address)))
  return named
}

/**
 * Returns the agent's name in the run or the cluster file, else its address, else (if Mesos has no address yet) its id.
 * Never uses the agent's own host name, which could be `m1`.
 */
export const nameOfAgent = (
  { file, plannedNames }: Pick<World, 'file' | 'plannedNames'>,
  { address, id }: Pick<MesosAgent, 'address' | 'id'>,
): NodeName => plannedNames?.get(address) ?? file.nodes[address]?.name ?? (isAddress(address) ? address : plainName(id))
