// What an agent must have for Marathon to start an instance there.
// Source: mesosphere/marathon ResourceMatcher.scala, PortsMatcher.scala and Constraints.scala.

import { dividesIntoGroups } from '../../clients/marathon/group-by.ts'
import type { AgentResourceAmounts } from '../../clients/mesos/agent-offers.ts'
import type { FreeAgent } from '../../clients/mesos/free-resources.ts'
import { type GpuBehavior, parseGpuBehavior } from '../../cluster/dcos/gpu-behavior.ts'
import type { NodeName } from '../../plan/types.ts'
import { createConstraintFilter, getAgentHostnameOrAttribute } from '../apps/lint/constraints.ts'
import { isEnoughResource, resourceNames, sumResourceRequests } from '../apps/lint/placement.ts'
import type { NormalizedAppOrPod, PlacementConstraint } from '../apps/lint/workload.ts'

export interface RoomyAgent extends FreeAgent {
  readonly node: NodeName
  readonly isActive: boolean
}

/** What decides about offers, besides an app's definition. */
export interface MarathonRules {
  readonly version: string
  /** The region of the masters. Undefined if no agent is taken for a remote one. */
  readonly localRegion: string | undefined
  readonly gpuBehavior: GpuBehavior
}

/** What one instance takes from its agent. */
export interface Claim {
  readonly resources: AgentResourceAmounts
  readonly ports: readonly number[]
}

/** A condition that an agent must meet, and what to say if none does. */
export interface Demand {
  readonly reason: string
  readonly isMetBy: AgentTest
  readonly isResource?: true
}

export interface OfferMatcher {
  readonly claim: Claim
  /** @param peers the agent of each other instance of the app */
  listDemands(peers: readonly RoomyAgent[], claimsByAgent: ClaimsByAgent): readonly Demand[]
}

type AgentTest = (agent: RoomyAgent) => boolean
type ClaimsByAgent = ReadonlyMap<RoomyAgent, readonly Claim[]>

export function createOfferMatcher(
  app: NormalizedAppOrPod,
  wantedCount: number,
  agents: readonly RoomyAgent[],
  rules: MarathonRules,
): OfferMatcher {
  const claim: Claim = { resources: sumResourceRequests(app), ports: listHostPorts(app) }
  const filters = app.constraints.map(constraint => [constraint, createConstraintFilter(constraint, agents)] as const)

  const listConstraintDemands = (peers: readonly RoomyAgent[]): readonly Demand[] =>
    filters.map(([constraint, allows]) => {
      const fitsBesidePeers = createPeerTest(constraint, peers, wantedCount, rules.version)
      return {
        reason: `no other agent meets its constraint ${formatConstraint(constraint)}`,
        isMetBy: agent => allows(agent) && fitsBesidePeers(agent),
      }
    })

  return {
    claim,
    listDemands: (peers, claimsByAgent) => [
      ...listRegionDemands(app, rules.localRegion),
      ...listConstraintDemands(peers),
      ...listResourceDemands(app, claim, claimsByAgent),
      ...listPortDemands(claim, peers, claimsByAgent),
      ...listGpuDemands(app, claim, claimsByAgent, rules.gpuBehavior),
    ],
  }
}

/** An app stays in the masters' region, unless it has any constraint on the region or the zone. */
function listRegionDemands({ constraints }: NormalizedAppOrPod, localRegion: string | undefined): readonly Demand[] {
  if (localRegion === undefined) return []
  if (constraints.some(({ field }) => field === '@region' || field === '@zone')) return []

  const isLocal: AgentTest = ({ attributes }) => (attributes['@region'] ?? localRegion) === localRegion
  return [{ reason: "no other agent is in the masters' region", isMetBy: isLocal }]
}

/** Judges the operators that look at the app's other instances. */
function createPeerTest(
  { field, operator, value = '' }: PlacementConstraint,
  peers: readonly RoomyAgent[],
  wantedCount: number,
  marathonVersion: string,
): AgentTest {
  const groups = Map.groupBy(peers, peer => getAgentHostnameOrAttribute(peer, field))
  const countPeers = (agent: RoomyAgent): number => groups.get(getAgentHostnameOrAttribute(agent, field))?.length ?? 0
  const number = value === 'inf' ? Number.POSITIVE_INFINITY : Number.parseInt(value, 10) || 0

  switch (operator.toUpperCase()) {
    case 'UNIQUE':
      return agent => countPeers(agent) === 0
    case 'MAX_PER':
      return agent => countPeers(agent) < number
    case 'CLUSTER':
      return agent => value !== '' || countPeers(agent) === peers.length
    case 'GROUP_BY': {
      const groupSizes = [...groups.values()].map(group => group.length)
      // Where Marathon divides the instances by the number, that is also a maximum.
      const isExact = number > 0 && dividesIntoGroups({ marathon: marathonVersion })
      const mayGrow = isExact ? growExactGroups(groupSizes, number, wantedCount) : growSmallestGroup(groupSizes, number)
      return agent => mayGrow(countPeers(agent))
    }
    default:
      return () => true
  }
}

/** Says whether a group of that size may get another instance. The size of a new group is 0. */
type GroupTest = (size: number) => boolean

function growSmallestGroup(groupSizes: readonly number[], minGroupCount: number): GroupTest {
  const smallest = Math.min(...groupSizes)
  return size => size === 0 || (groupSizes.length >= minGroupCount && size === smallest)
}

/** Each group gets an equal share, and some get one more for the remainder. */
function growExactGroups(groupSizes: readonly number[], groupCount: number, wantedCount: number): GroupTest {
  const share = Math.floor(wantedCount / groupCount)
  const aboveShares = groupSizes.reduce((total, size) => total + Math.max(0, size - share), 0)
  const hasRemainder = wantedCount % groupCount > aboveShares

  return size => {
    if (size === 0) return groupSizes.length < groupCount
    return size < share || (size === share && hasRemainder)
  }
}

const resourceWords = { cpus: 'CPUs', mem: 'memory', disk: 'disk', gpus: 'GPUs' } as const

function listAcceptedRoles({ acceptedRoles }: NormalizedAppOrPod): readonly string[] {
  const roles = acceptedRoles.items.flatMap(({ text }) => text ?? [])
  // The default of DC/OS (dcos/dcos packages/marathon/extra/marathon.sh).
  return roles.length > 0 ? roles : ['*']
}

function countFree(
  agent: RoomyAgent,
  name: keyof AgentResourceAmounts,
  roles: readonly string[],
  claimsByAgent: ClaimsByAgent,
): number {
  let free = 0
  for (const [role, amounts] of agent.resources) if (roles.includes(role)) free += amounts[name]
  for (const { resources } of claimsByAgent.get(agent) ?? []) free -= resources[name]
  return free
}

function listResourceDemands(app: NormalizedAppOrPod, claim: Claim, claimsByAgent: ClaimsByAgent): readonly Demand[] {
  const roles = listAcceptedRoles(app)
  const forRoles = roles.some(role => role !== '*') ? ` for the role ${roles.join(' or ')}` : ''

  return resourceNames
    .filter(name => claim.resources[name] > 0)
    .map(name => ({
      reason: `no other agent has the ${resourceWords[name]} free${forRoles}`,
      isMetBy: agent => isEnoughResource(countFree(agent, name, roles, claimsByAgent), claim.resources[name]),
      isResource: true,
    }))
}

function listPortDemands(claim: Claim, peers: readonly RoomyAgent[], claimsByAgent: ClaimsByAgent): readonly Demand[] {
  const isClaimed = (agent: RoomyAgent, port: number): boolean =>
    claimsByAgent.get(agent)?.some(({ ports }) => ports.includes(port)) ?? false

  return claim.ports.map(port => ({
    reason: `no other agent has the port ${port} free`,
    isMetBy: agent => agent.isPortFree(port) && !peers.includes(agent) && !isClaimed(agent, port),
  }))
}

/** Marathon keeps an agent with free GPUs for the apps that want some. An app's label wins over Marathon's flag. */
function listGpuDemands(
  app: NormalizedAppOrPod,
  claim: Claim,
  claimsByAgent: ClaimsByAgent,
  behaviorOfMarathon: GpuBehavior,
): readonly Demand[] {
  const behavior = parseGpuBehavior(app.top.at('labels', 'GPU_SCHEDULING_BEHAVIOR').text) ?? behaviorOfMarathon
  if (behavior === 'unrestricted' || claim.resources.gpus > 0) return []

  // An offer also has the GPUs that the app does not accept. Without a role, an app has Marathon's.
  const offeredRoles = ['*', app.role.text ?? 'slave_public']
  return [
    {
      reason: 'the agents that would fit have free GPUs, and Marathon keeps them for apps that want some',
      isMetBy: agent => countFree(agent, 'gpus', offeredRoles, claimsByAgent) <= 0,
    },
  ]
}

function listHostPorts({ top }: NormalizedAppOrPod): readonly number[] {
  const container = top.at('container')
  const ports = [
    ...(top.at('requirePorts').value === true ? top.at('portDefinitions').items.map(each => each.at('port')) : []),
    ...[container.at('portMappings'), container.at('docker', 'portMappings')]
      .concat(top.at('containers').items.map(each => each.at('endpoints')))
      .flatMap(({ items }) => items.map(each => each.at('hostPort'))),
  ]
  return ports.flatMap(({ number }) => number || [])
}

/** Keeps a number, since GROUP_BY without one is another constraint. Other values can be long patterns. */
const formatConstraint = ({ field, operator, value = '' }: PlacementConstraint): string =>
  /^\d+$/.test(value) ? `${field}:${operator}:${value}` : `${field}:${operator}`
