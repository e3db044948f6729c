// Finds the leading Mesos master and reads its list of agents.

import { suggest } from '../../../base/text/suggestion.ts'
import type { HttpService } from '../../../clients/http/service.ts'
import { fetchRegisteredAgents, isAwaitingReregistration, type MesosAgent } from '../../../clients/mesos/agents.ts'
import type { MasterHealth } from '../../../clients/mesos/master.ts'
import { isIpv4Address } from '../../../plan/facts/node-name.ts'
import type { NodeName } from '../../../plan/types.ts'
import { sanitizeName } from '../../../plan/values.ts'
import { type ClusterContext, createNodeServiceHttpClient } from '../../context/cluster-context.ts'
import { findLeader, getLastLeader, waitForHeadStart } from '../find-leader.ts'
import { createCachedRequest } from '../request-cache.ts'
import { getMasterHealth } from './master-health.ts'

/**
 * Returns the registered `agents`, active or not, and the number of `unreachable` ones.
 * @throws DcosctlError REFUSED if no master leads with a recovered registry
 */
export async function fetchAgents(ctx: ClusterContext) {
  const { name: leaderName, health } = await findLeaderWithHealth(ctx)
  return { agents: await getRegisteredAgents(ctx, leaderName), unreachable: health.unreachable, used: health.used }
}

/**
 * Returns the agents that a master lists. The answer is cached, because a rolling upgrade needs this possibly long list
 * for every node.
 */
const getRegisteredAgents = createCachedRequest(fetchRegisteredAgents, 2000)

const leaderTexts = {
  label: 'Mesos master',
  qualifier: ' with a recovered registry',
  suggestion: suggest`find out more:  dcosctl check`,
}

/** Asking for its health once more would cost half a second, because Mesos limits that request. */
const findLeaderWithHealth = (ctx: ClusterContext): Promise<{ name: NodeName; health: MasterHealth }> =>
  findLeader(ctx, {
    queryNode: async masterName => ({ name: masterName, health: await getMasterHealth(ctx, masterName) }),
    isLeader: ({ health }) => health.state === 'leading',
    ...leaderTexts,
  })

/** An agent of a plan, with the id that it had then. */
export interface PlannedAgent {
  readonly node: NodeName
  readonly id: string
}

/** Finds the agent on a planned agent's machine, which may have a new id. A new leader may still wait for the old one. */
export function findAgentOnMachine(
  ctx: ClusterContext,
  agents: readonly MesosAgent[],
  { node, id }: PlannedAgent,
): MesosAgent | undefined {
  const planned = agents.find(agent => agent.id === id)
  if (planned && !isAwaitingReregistration(planned)) return planned
  return agents.find(agent => !isAwaitingReregistration(agent) && getAgentName(ctx, agent) === node) ?? planned
}

/**
 * Returns an agent's present id and status (undefined if it is not registered), and a client for the leader. Only a leader that
 * has read its registry lists any agents, so such a list saves the wait for its metrics.
 * @throws as `findLeadingMaster`
 */
export async function fetchAgentStatus(ctx: ClusterContext, planned: PlannedAgent) {
  const fetchClientAndAgents = async (mesos: HttpService) => ({ mesos, agents: await fetchRegisteredAgents(mesos) })
  const askLastLeader = async () => {
    const lastLeader = getLastLeader(ctx, leaderTexts.label)
    const listing = lastLeader && (await fetchClientAndAgents(createNodeServiceHttpClient(ctx, lastLeader, 'mesos')))
    return listing && listing.agents.length > 0 ? listing : undefined
  }
  const listingOfLast = askLastLeader().catch(() => undefined)
  const raceWithLeader = () => {
    const listingOfLeader = getMesosLeaderClient(ctx).then(fetchClientAndAgents)
    return Promise.race([listingOfLeader, listingOfLast.then(listing => listing ?? listingOfLeader)])
  }
  const { mesos, agents } = (await waitForHeadStart(listingOfLast)) ?? (await raceWithLeader())
  const agent = findAgentOnMachine(ctx, agents, planned)
  return { mesos, id: agent?.id ?? planned.id, agentStatus: agent?.state }
}

/**
 * Returns the name of the leading Mesos master.
 * @throws DcosctlError REFUSED if no master leads with a recovered registry
 */
export const findLeadingMaster = async (ctx: ClusterContext): Promise<NodeName> =>
  (await findLeaderWithHealth(ctx)).name

/**
 * Returns an HTTP client for the leading Mesos master.
 * @throws as `findLeadingMaster`
 */
export const getMesosLeaderClient = async (ctx: ClusterContext): Promise<HttpService> =>
  createNodeServiceHttpClient(ctx, await findLeadingMaster(ctx), 'mesos')

export interface NamedAgent extends MesosAgent {
  readonly name: NodeName
}

/** Returns the registered agents with their names, and adds them to the context so that they can be reached. */
export async function discoverAgents(ctx: ClusterContext): Promise<readonly NamedAgent[]> {
  const { agents } = await fetchAgents(ctx)
  const namedAgents = agents.map(registeredAgent => ({ ...registeredAgent, name: getAgentName(ctx, registeredAgent) }))
  ctx.addAgents(namedAgents.filter(({ address }) => isIpv4Address(address)))
  return namedAgents
}

/**
 * Returns the agent's name in the run or the cluster file, else its address, else (if Mesos has no address yet) its id.
 * Never uses the agent's own host name, which could be `m1`.
 */
export const getAgentName = (
  { file, plannedNames }: Pick<ClusterContext, 'file' | 'plannedNames'>,
  { address, id }: Pick<MesosAgent, 'address' | 'id'>,
): NodeName =>
  plannedNames?.get(address) ?? file.nodes[address]?.name ?? (isIpv4Address(address) ? address : sanitizeName(id))
