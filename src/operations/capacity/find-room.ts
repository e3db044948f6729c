// Finds out whether Marathon could start instances of apps on other agents. What it can't judge, it allows.

import { DefinitionValueWithPath } from '../../clients/marathon/definition-node.ts'
import { fetchFreeResources, fetchLocalRegion } from '../../clients/mesos/free-resources.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { fetchGpuBehavior } from '../../cluster/dcos/gpu-behavior.ts'
import { findMarathonLeader } from '../../cluster/discovery/marathon/marathon.ts'
import { fetchAgents, getAgentName, getMesosLeaderClient } from '../../cluster/discovery/mesos/mesos-leader.ts'
import type { FindShortages, Shortage } from '../../plan/facts/outages.ts'
import { countSpare, type Instance, type Service } from '../../plan/facts/services.ts'
import type { NodeName } from '../../plan/types.ts'
import { sumResourceRequests } from '../apps/lint/placement.ts'
import { type NormalizedAppOrPod, normalizeAppOrPod } from '../apps/lint/workload.ts'
import {
  type Claim,
  createOfferMatcher,
  type Demand,
  type MarathonRules,
  type OfferMatcher,
  type RoomyAgent,
} from './offer-demands.ts'

export async function fetchRoom(ctx: ClusterContext): Promise<FindShortages> {
  const [free, registered, marathon] = await Promise.all([
    getMesosLeaderClient(ctx).then(fetchFreeResources),
    fetchAgents(ctx),
    findMarathonLeader(ctx),
  ])
  const registeredById = new Map(registered.agents.map(agent => [agent.id, agent]))
  const agents = free.flatMap((each): RoomyAgent | [] => {
    const agent = registeredById.get(each.id)
    return agent ? { ...each, node: getAgentName(ctx, agent), isActive: agent.state === 'active' } : []
  })

  // Most clusters have one region and no GPUs, and need neither request.
  const hasRegions = new Set(agents.map(({ attributes }) => attributes['@region'])).size > 1
  const hasFreeGpus = agents.some(({ resources }) => resources.some(([, { gpus }]) => gpus > 0))
  return createShortageFinder(agents, {
    version: marathon.info.version,
    localRegion: hasRegions ? await getMesosLeaderClient(ctx).then(fetchLocalRegion) : undefined,
    gpuBehavior: hasFreeGpus ? await fetchGpuBehavior(await ctx.hosts.host(marathon.node)) : 'restricted',
  })
}

function normalizeService({ kind, name, definition }: Service): NormalizedAppOrPod {
  const top = new DefinitionValueWithPath(definition)
  return normalizeAppOrPod({ kind: kind === 'pod' ? 'pod' : 'app', id: name, top })
}

/** Sorts the service with the largest instances first, since a small one may take the only gap that fits a large one. */
export function compareBySize(a: Service, b: Service): number {
  const first = sumResourceRequests(normalizeService(a))
  const second = sumResourceRequests(normalizeService(b))
  return second.gpus - first.gpus || second.mem - first.mem || second.cpus - first.cpus || second.disk - first.disk
}

/** The agents, as the instances that were placed so far have left them. */
interface Room {
  readonly agentByNode: ReadonlyMap<NodeName, RoomyAgent>
  readonly closedNodes: readonly NodeName[]
  readonly openAgents: readonly RoomyAgent[]
  readonly claimsByAgent: Map<RoomyAgent, readonly Claim[]>
}

function createShortageFinder(agents: readonly RoomyAgent[], rules: MarathonRules): FindShortages {
  const agentByNode = new Map(agents.map(agent => [agent.node, agent]))
  return (requests, closedNodes, reopenedNodes = []) => {
    const shortages = new Map<Service, Shortage>()
    if (requests.length === 0) return shortages

    const takesTasks = ({ node, isActive }: RoomyAgent): boolean => isActive || reopenedNodes.includes(node)
    const openAgents = agents.filter(agent => takesTasks(agent) && !closedNodes.includes(agent.node))
    const room: Room = { agentByNode, closedNodes, openAgents, claimsByAgent: new Map() }
    const requestsByService = Map.groupBy(requests, ({ service }) => service)
    for (const [service, own] of [...requestsByService].toSorted(([a], [b]) => compareBySize(a, b))) {
      const matcher = createOfferMatcher(normalizeService(service), service.wantedCount, agents, rules)
      const instances = own.flatMap(request => request.instances)
      const shortage = placeInstances(room, service, instances, matcher)
      if (shortage) shortages.set(service, shortage)
    }
    return shortages
  }
}

type Obstacle = Pick<Shortage, 'reason' | 'isFull'>

/** Places instances in the order of a drain: one at a time while others still run, and then the rest together. */
function placeInstances(
  room: Room,
  service: Service,
  instances: readonly Instance[],
  matcher: OfferMatcher,
): Shortage | undefined {
  const moved: RoomyAgent[] = []
  const place = (unmoved: readonly Instance[]): Obstacle | undefined => {
    const peers = [...unmoved.flatMap(({ node }) => room.agentByNode.get(node) ?? []), ...moved]
    const demands = matcher.listDemands(peers, room.claimsByAgent)
    const agent = room.openAgents.find(each => demands.every(({ isMetBy }) => isMetBy(each)))
    if (!agent) return explain(demands, room.openAgents)

    moved.push(agent)
    room.claimsByAgent.set(agent, [...(room.claimsByAgent.get(agent) ?? []), matcher.claim])
    return undefined
  }
  const isOnClosedNode = ({ node }: Instance): boolean => room.closedNodes.includes(node)

  const spare = countSpare(service, Math.min(service.wantedCount, service.servingCount))
  const hasOthersThere = service.instances.some(
    each => isOnClosedNode(each) && each.mayServe && !instances.includes(each),
  )
  const movingFirst = instances.slice(0, hasOthersThere ? undefined : Math.max(0, instances.length - spare))
  let obstacleToMove: Obstacle | undefined
  let unmoved = service.instances
  for (const instance of movingFirst) {
    unmoved = unmoved.filter(each => each !== instance)
    obstacleToMove = place(unmoved)
    if (obstacleToMove) break
  }
  const unmovedCount = instances.length - moved.length

  const survivors = unmoved.filter(each => !isOnClosedNode(each))
  let obstacle: Obstacle | undefined
  while (moved.length < instances.length && !obstacle) obstacle = place(survivors)

  if (obstacle) return { ...obstacle, count: obstacleToMove ? unmovedCount : instances.length - moved.length }
  if (!obstacleToMove) return undefined
  // GROUP_BY and CLUSTER hold an app in a group for as long as one of its instances runs there.
  return { count: unmovedCount, reason: `${obstacleToMove.reason} until all of them have ended`, fitsAfterDrain: true }
}

/** Names the first demand after which no agent is left. */
function explain(demands: readonly Demand[], openAgents: readonly RoomyAgent[]): Obstacle {
  let left = openAgents
  for (const { reason, isMetBy, isResource } of openAgents.length > 0 ? demands : []) {
    left = left.filter(isMetBy)
    if (left.length === 0) return { reason, ...(isResource && { isFull: true }) }
  }
  return { reason: 'no other agent is active' }
}
