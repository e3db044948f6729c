// Finds out whether Marathon could start instances of apps on other agents. What it can't judge, it allows.
// Source: mesosphere/marathon ResourceMatcher.scala, PortsMatcher.scala and Constraints.scala.

import { DefinitionValueWithPath } from '../../clients/marathon/definition-node.ts'
import type { AgentResourceAmounts } from '../../clients/mesos/agent-offers.ts'
import { type FreeAgent, fetchFreeResources } from '../../clients/mesos/free-resources.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { fetchAgents, getAgentName, getMesosLeaderClient } from '../../cluster/discovery/mesos-leader.ts'
import type { FindShortages, Shortage } from '../../plan/facts/outages.ts'
import type { Service } from '../../plan/facts/services.ts'
import type { NodeName } from '../../plan/types.ts'
import { createConstraintFilter, getAgentHostnameOrAttribute } from '../apps/lint/constraints.ts'
import { isEnoughResource, resourceNames, sumResourceRequests } from '../apps/lint/placement.ts'
import { type NormalizedAppOrPod, normalizeAppOrPod, type PlacementConstraint } from '../apps/lint/workload.ts'

interface RoomyAgent extends FreeAgent {
  readonly node: NodeName
  readonly isActive: boolean
}

export async function fetchRoom(ctx: ClusterContext): Promise<FindShortages> {
  const [free, { agents }] = await Promise.all([getMesosLeaderClient(ctx).then(fetchFreeResources), fetchAgents(ctx)])
  const agentById = new Map(agents.map(agent => [agent.id, agent]))
  return createShortageFinder(
    free.flatMap(each => {
      const agent = agentById.get(each.id)
      return agent ? { ...each, node: getAgentName(ctx, agent), isActive: agent.standing === 'active' } : []
    }),
  )
}

/** A condition that an agent must meet, and what to say if none does. */
type Demand = readonly [reason: string, isMetBy: (agent: RoomyAgent) => boolean, isResource?: true]

const resourceWords = { cpus: 'CPUs', mem: 'memory', disk: 'disk', gpus: 'GPUs' } as const

function createShortageFinder(agents: readonly RoomyAgent[]): FindShortages {
  const agentByNode = new Map(agents.map(agent => [agent.node, agent]))
  return (requests, closedNodes) => {
    const open =
      requests.length > 0 ? agents.filter(({ node, isActive }) => isActive && !closedNodes.includes(node)) : []
    const taken = new Map<RoomyAgent, AgentResourceAmounts[]>()
    const shortages = new Map<Service, Shortage>()
    for (const { service, instances } of requests) {
      const kind = service.kind === 'pod' ? 'pod' : 'app'
      const app = normalizeAppOrPod({ kind, id: service.name, top: new DefinitionValueWithPath(service.definition) })
      const placed = new Map(service.instances.map(instance => [instance, agentByNode.get(instance.node)]))
      const demands = listDemands(app, agents, taken, () => [...placed.values()].flatMap(agent => agent ?? []))
      for (const instance of instances) {
        placed.delete(instance)
        const agent = open.find(each => demands.every(([, isMetBy]) => isMetBy(each)))
        if (agent) {
          placed.set(instance, agent)
          taken.set(agent, [...(taken.get(agent) ?? []), sumResourceRequests(app)])
        } else shortages.set(service, { count: (shortages.get(service)?.count ?? 0) + 1, ...explain(demands, open) })
      }
    }
    return shortages
  }
}

/** Names the first demand after which no agent is left. */
function explain(demands: readonly Demand[], open: readonly RoomyAgent[]): Omit<Shortage, 'count'> {
  let left = open
  for (const [reason, isMetBy, isFull] of open.length > 0 ? demands : []) {
    left = left.filter(isMetBy)
    if (left.length === 0) return { reason, ...(isFull && { isFull }) }
  }
  return { reason: 'no other agent is active' }
}

function listDemands(
  app: NormalizedAppOrPod,
  agents: readonly RoomyAgent[],
  taken: ReadonlyMap<RoomyAgent, readonly AgentResourceAmounts[]>,
  listPlaced: () => readonly RoomyAgent[],
): readonly Demand[] {
  const accepted = app.acceptedRoles.items.flatMap(({ text }) => text ?? [])
  // The default of DC/OS (dcos/dcos packages/marathon/extra/marathon.sh).
  const roles = accepted.length > 0 ? accepted : ['*']
  const listUsable = ({ resources }: RoomyAgent) =>
    resources.flatMap(([role, amounts]) => (roles.includes(role) ? amounts : []))
  const sum = (list: readonly AgentResourceAmounts[], name: keyof AgentResourceAmounts): number =>
    list.reduce((total, amounts) => total + amounts[name], 0)
  const needed = sumResourceRequests(app)
  const forRoles = accepted.some(role => role !== '*') ? ` for the role ${roles.join(' or ')}` : ''
  return [
    ...app.constraints.map((constraint): Demand => {
      const allows = createConstraintFilter(constraint, agents)
      return [
        `no other agent meets its constraint ${constraint.field}:${constraint.operator}`,
        agent => allows(agent) && fitsBeside(constraint, agent, listPlaced()),
      ]
    }),
    ...resourceNames.map(
      (name): Demand => [
        `no other agent has the ${resourceWords[name]} free${forRoles}`,
        agent =>
          needed[name] === 0 ||
          isEnoughResource(sum(listUsable(agent), name) - sum(taken.get(agent) ?? [], name), needed[name]),
        true,
      ],
    ),
    ...listHostPorts(app).map(
      (port): Demand => [
        `no other agent has the port ${port} free`,
        agent => agent.isPortFree(port) && !listPlaced().includes(agent),
      ],
    ),
  ]
}

/** Judges the operators that look at the app's other instances. */
function fitsBeside(constraint: PlacementConstraint, agent: RoomyAgent, placed: readonly RoomyAgent[]): boolean {
  const { field, operator, value = '' } = constraint
  const own = getAgentHostnameOrAttribute(agent, field)
  if (own === undefined) return true
  const groups = Map.groupBy(placed, other => getAgentHostnameOrAttribute(other, field))
  const count = groups.get(own)?.length ?? 0
  const number = Number.parseInt(value, 10) || 0
  switch (operator.toUpperCase()) {
    case 'UNIQUE':
      return count === 0
    case 'MAX_PER':
      return count < number
    case 'GROUP_BY':
      return count === 0 || (groups.size >= number && groups.values().every(group => group.length >= count))
    case 'CLUSTER':
      return value === '' ? count === placed.length : own === value
    case 'IS':
      return own === value
    default:
      return true
  }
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
