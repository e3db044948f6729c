// Finds the agents that could run an app if nothing else ran there.

import type { DefinitionValueWithPath } from '../../../clients/marathon/definition-node.ts'
import { getAllowedRoles } from '../../../clients/marathon/rules/roles.ts'
import type { AgentCapacity, AgentResourceAmounts } from '../../../clients/mesos/agent-offers.ts'
import { type ConstraintWithoutLocation, createConstraintFilter } from './constraints.ts'
import { hasTemplatePlaceholder, type LiveMarathonAndAgents } from './rule.ts'
import type { NormalizedAppOrPod, PlacementConstraint } from './workload.ts'

export const resourceNames = ['cpus', 'mem', 'disk', 'gpus'] as const satisfies readonly (keyof AgentResourceAmounts)[]

interface Candidate {
  readonly agent: AgentCapacity
  /** The agent's resources that the app may use, whether or not they are in use now. */
  readonly capacity: AgentResourceAmounts
}

interface Requirements {
  readonly constraints: readonly ConstraintWithoutLocation[]
  readonly roles: readonly string[]
}

const getRequirements = (
  appOrPod: NormalizedAppOrPod,
  liveCluster: LiveMarathonAndAgents,
  constraints = appOrPod.constraints,
): Requirements => ({
  constraints: constraints.map(({ field, operator, value }) => ({ field, operator, value })),
  roles: getUsableResourceRoles(appOrPod, liveCluster),
})

/** Returns the agents that satisfy the constraints, whatever their size. */
export const findAgentsMatchingConstraints = (
  appOrPod: NormalizedAppOrPod,
  liveCluster: LiveMarathonAndAgents,
  constraints?: readonly PlacementConstraint[],
) => allowed(getRequirements(appOrPod, liveCluster, constraints), liveCluster.agents)

/** Returns the agents that satisfy the constraints and are large enough for one instance. */
export const findAgentsThatFitOneInstance = (workload: NormalizedAppOrPod, cluster: LiveMarathonAndAgents) =>
  largeEnough({ ...getRequirements(workload, cluster), demand: sumResourceRequests(workload) }, cluster.agents)

/**
 * The size limits of the agent lookup caches. A candidate agent takes 8 bytes in each cached list, plus about 100 bytes
 * once per set of roles.
 */
const maxCachedCandidates = 3_000_000
const maxCachedCapacities = 300_000

const largeEnough = memoizePerAgentList(
  maxCachedCandidates,
  ({ demand, ...requirements }: Requirements & { readonly demand: AgentResourceAmounts }, agents) =>
    allowed(requirements, agents).filter(({ capacity }) => hasEnoughResources(capacity, demand)),
)

const allowed = memoizePerAgentList(maxCachedCandidates, ({ constraints, roles }: Requirements, agents) => {
  const agentPredicates = constraints.map(constraint => createConstraintFilter(constraint, agents))
  return offering(roles, agents).filter(({ agent }) => agentPredicates.every(allowsAgent => allowsAgent(agent)))
})

const offering = memoizePerAgentList(maxCachedCapacities, (resourceRoles: readonly string[], agents) =>
  agents.map((agent): Candidate => ({ agent, capacity: sumResourcesForRoles(agent, resourceRoles) })),
)

/**
 * Sums an agent's resources over the given roles, because Marathon combines those of several roles (mesosphere/marathon
 * ResourceMatcher.consumeResources).
 */
function sumResourcesForRoles({ resources }: AgentCapacity, roles: readonly string[]): AgentResourceAmounts {
  const totals = { cpus: 0, mem: 0, disk: 0, gpus: 0 }
  for (const [role, amounts] of resources)
    if (roles.includes(role)) for (const resourceName of resourceNames) totals[resourceName] += amounts[resourceName]
  return totals
}

/** Returns every request for this resource in the definition. One instance needs their sum. */
export const listResourceRequests = (
  { resourceBlocks, persistentVolumes }: NormalizedAppOrPod,
  resourceName: keyof AgentResourceAmounts,
): readonly DefinitionValueWithPath[] => [
  ...resourceBlocks.map(resourceBlock => resourceBlock.at(resourceName)),
  ...(resourceName === 'disk' ? persistentVolumes.map(volume => volume.at('persistent', 'size')) : []),
]

/** What Marathon takes for a pod's executor, where the pod does not say (mesosphere/marathon pod.raml). */
const defaultExecutorResources: AgentResourceAmounts = { cpus: 0.1, mem: 32, disk: 10, gpus: 0 }

export function sumResourceRequests(appOrPod: NormalizedAppOrPod): AgentResourceAmounts {
  const sumResource = (resourceName: keyof AgentResourceAmounts): number => {
    const requested = listResourceRequests(appOrPod, resourceName).reduce((total, { number = 0 }) => total + number, 0)
    const hasDefault = appOrPod.kind === 'pod' && !appOrPod.top.at('executorResources', resourceName).isSet
    return hasDefault ? requested + defaultExecutorResources[resourceName] : requested
  }
  return { cpus: sumResource('cpus'), mem: sumResource('mem'), disk: sumResource('disk'), gpus: sumResource('gpus') }
}

/**
 * True if the available amount of a resource covers the need. Compares with a tolerance, because Mesos counts in
 * thousandths (apache/mesos src/common/values.cpp).
 */
export const isEnoughResource = (available: number, neededAmount: number): boolean => neededAmount < available + 0.0005

/**
 * True if the agent's resources cover all of the app's needs. An agent that offers no CPU can run nothing, whatever the
 * app needs.
 */
const hasEnoughResources = (available: AgentResourceAmounts, neededAmounts: AgentResourceAmounts): boolean =>
  available.cpus > 0 && resourceNames.every(name => isEnoughResource(available[name], neededAmounts[name]))

type Agents = readonly AgentCapacity[]

/**
 * Memoizes `computeItems`, because thousands of apps make the same few queries. The cache is cleared once its lists together
 * exceed `maxCachedItemCount` items.
 */
function memoizePerAgentList<Question, Item>(
  maxCachedItemCount: number,
  computeItems: (query: Question, agents: Agents) => readonly Item[],
) {
  const cacheByAgents = new WeakMap<Agents, { itemsByQuery: Map<string, readonly Item[]>; itemCount: number }>()
  return (query: Question, agents: Agents): readonly Item[] => {
    const cacheForTheseAgents = cacheByAgents.get(agents) ?? { itemsByQuery: new Map(), itemCount: 0 }
    cacheByAgents.set(agents, cacheForTheseAgents)
    const cacheKey = JSON.stringify(query)
    const cachedItems = cacheForTheseAgents.itemsByQuery.get(cacheKey)
    if (cachedItems) return cachedItems
    const computedItems = computeItems(query, agents)
    cacheForTheseAgents.itemCount += computedItems.length
    if (cacheForTheseAgents.itemCount > maxCachedItemCount) {
      cacheForTheseAgents.itemsByQuery.clear()
      cacheForTheseAgents.itemCount = computedItems.length
    }
    cacheForTheseAgents.itemsByQuery.set(cacheKey, computedItems)
    return computedItems
  }
}

/** Returns the roles that Marathon accepts for this app besides `*`, or undefined if a placeholder hides them. */
const ownRoles = (
  { id, role }: NormalizedAppOrPod,
  { settings }: LiveMarathonAndAgents,
): readonly string[] | undefined =>
  hasTemplatePlaceholder(role.text ?? id) ? undefined : [role.text ?? getAllowedRoles(id, settings)[0]]

/** Returns the app's accepted resource roles, without those that Marathon would refuse. */
export function getUsableResourceRoles(
  appOrPod: NormalizedAppOrPod,
  liveCluster: LiveMarathonAndAgents,
): readonly string[] {
  const { acceptedRoles, persistentVolumes } = appOrPod
  const appOwnRoles = ownRoles(appOrPod, liveCluster)
  const validAcceptedRoles = acceptedRoles.items.flatMap(({ text }) =>
    text === '*' || (text !== undefined && appOwnRoles?.includes(text) !== false) ? text : [],
  )
  // Fall back to the role `*`, the default in DC/OS (dcos/dcos packages/marathon/extra/marathon.sh).
  const usableRoles = validAcceptedRoles.length > 0 ? validAcceptedRoles : ['*']
  // Persistent volumes are reserved for the app's own role, along with its other resources.
  return persistentVolumes.length > 0 ? [...new Set([...usableRoles, ...(appOwnRoles ?? [])])] : usableRoles
}
