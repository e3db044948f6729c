// Says whether agents may go down now: what their services would lose, and what those wait for. Pure.

import type { Tolerance } from '../actions/node.ts'
import type { RunMemory } from '../memory.ts'
import type { NodeName, RollingPart } from '../types.ts'
import { sanitizeServiceName } from '../values.ts'
import { countDown, countSpare, type Instance, type Service } from './services.ts'
import { getServiceKey, listCrashingServices, type MissingTask } from './task-ledger.ts'

export interface ServicesView {
  /** The keys are those of `getServiceKey`. */
  readonly services: ReadonlyMap<string, Service>
  readonly ledger: RunMemory
  readonly missing: readonly MissingTask[]
}

export interface Turn {
  readonly nodes: readonly NodeName[]
  /** A drain or a reboot ends all their instances, and a restart usually none. */
  ends(instance: Instance): boolean
  /** The other agents that the run works on, each with whether its instances are still going to end. */
  readonly others?: ReadonlyMap<NodeName, boolean>
}

/** The effect of a turn on one service. */
export interface Impact {
  readonly service: Service
  /** The instances that count, and how many of them may be down. */
  readonly size: number
  readonly spare: number
  readonly downCount: number
  /** The instances that earlier runs have taken. They don't return, so nothing waits for them. */
  readonly displacedCount: number
  /** The instances that end, and may serve. If Marathon calls fewer healthy, `lostCount` is lower. */
  readonly lost: readonly Instance[]
  readonly lostCount: number
  readonly hasCrashed: boolean
  /** The instances that end and serve, but are young after a crash, if the app could not spare them. They may not last. */
  readonly doubtful: readonly Instance[]
  /** The acceptance that the loss needs: a bare one, or one with the name of the service. */
  readonly needs: 'app-outage' | 'task-loss' | 'name' | undefined
  /** The tasks that must be back first, whatever was accepted. */
  readonly awaited: readonly MissingTask[]
  /** The other agent that must be done first. */
  readonly sharedWith: NodeName | undefined
}

export const getServiceName = ({ name }: Service): string => sanitizeServiceName(name)

/** True if the loss needs no acceptance, or has one. A loss that needs the service's name is covered by nothing else. */
export function isTolerated({ service, needs }: Impact, tolerance: Tolerance): boolean {
  const name = getServiceName(service)
  if (needs === undefined || tolerance.named?.includes(name)) return true
  if (needs === 'app-outage' && tolerance.restartsSingleApps && !service.holds) return true
  return needs !== 'name' && (tolerance.covered?.includes(name) ?? false)
}

/** Returns the instances that Marathon would start on other agents. */
export const listMovable = ({ service, lost }: Impact): readonly Instance[] =>
  service.kind !== 'framework' && !service.holds ? lost : []

/** Returns the instances that have to start elsewhere first, so that the app can spare the rest. */
export function listExcess(impact: Impact): readonly Instance[] {
  const stillSpare = countStillSpare(impact)
  return stillSpare > 0 && impact.lostCount > stillSpare ? listMovable(impact).slice(stillSpare) : []
}

/** Returns how many instances this run may take at once. */
export const countStillSpare = ({ spare, displacedCount }: Impact): number => Math.max(0, spare - displacedCount)

/** True if no two agents of this service may go down together, whether or not its tasks end. */
const isOneByOne = ({ holds, kind, isBatch }: Service): boolean =>
  holds !== undefined || (kind === 'framework' && !isBatch)

/** Returns the service whose agents among `nodes` need the most turns, however wide a rollout may be. */
export function findBottleneck(
  services: ServicesView['services'],
  nodes: ReadonlySet<NodeName>,
  endsTasks: boolean,
): RollingPart['bottleneck'] {
  const candidates: { service: string; turns: number }[] = []
  for (const service of services.values()) {
    const turns = countTurnsNeeded(service, nodes, endsTasks)
    if (turns !== undefined) candidates.push({ service: getServiceName(service), turns })
  }
  return candidates.toSorted((a, b) => b.turns - a.turns)[0]
}

/** Returns in how many turns, one after the other, the service's agents can go. Undefined if the service sets no limit. */
function countTurnsNeeded(service: Service, nodes: ReadonlySet<NodeName>, endsTasks: boolean): number | undefined {
  const instances = service.instances.filter(({ node }) => nodes.has(node))
  const agentCount = new Set(instances.map(({ node }) => node)).size
  if (service.isIgnored || agentCount < 2) return undefined
  if (isOneByOne(service)) return agentCount
  if (!endsTasks || service.kind === 'framework') return undefined
  return Math.min(agentCount, Math.ceil(instances.length / countSpare(service)))
}

/** How a service stands before any turn. */
interface ServiceStanding {
  readonly service: Service
  readonly hasCrashed: boolean
  /** The missing tasks that must return. */
  readonly lacks: readonly MissingTask[]
  /** The agents that run the service, or that the ledger expects to. */
  readonly hosts: ReadonlySet<NodeName> | undefined
  readonly ledger: RunMemory
}

/**
 * Returns the function that judges a turn. The services are indexed once, so that a turn costs only as much as runs
 * on its agents.
 */
export function createTurnJudge({ services, ledger, missing }: ServicesView): (turn: Turn) => readonly Impact[] {
  const missingByKey = Map.groupBy(missing, getServiceKey)
  const crashing = listCrashingServices(ledger)
  const { nodesByKey, keysByNode } = indexPlaces(services, ledger)

  return turn => {
    const impacts: Impact[] = []
    for (const key of new Set(turn.nodes.flatMap(node => [...(keysByNode.get(node) ?? [])]))) {
      const service = services.get(key)
      if (!service || service.isIgnored || service.wantedCount <= 0) continue

      const lacks = (missingByKey.get(key) ?? []).filter(task => task.isApp || task.mustReturn)
      const standing = { service, hasCrashed: crashing.has(key), lacks, hosts: nodesByKey.get(key), ledger }
      impacts.push(judgeService(standing, turn))
    }
    return impacts
  }
}

/** Returns the agents of each service, and the services of each agent. */
function indexPlaces(services: ServicesView['services'], ledger: RunMemory) {
  const nodesByKey = new Map<string, Set<NodeName>>()
  const keysByNode = new Map<NodeName, Set<string>>()
  const place = (key: string, node: NodeName): void => {
    nodesByKey.set(key, (nodesByKey.get(key) ?? new Set()).add(node))
    keysByNode.set(node, (keysByNode.get(node) ?? new Set()).add(key))
  }

  for (const [key, { instances }] of services) for (const { node } of instances) place(key, node)
  // The ledger adds the tasks of drained agents, which Mesos no longer lists.
  for (const task of ledger.tasks.values()) place(getServiceKey(task), task.node)
  return { nodesByKey, keysByNode }
}

function judgeService(standing: ServiceStanding, { nodes, ends, others = new Map() }: Turn): Impact {
  const { service, hasCrashed, lacks } = standing
  const { instances, holds, kind } = service
  const counted = instances.filter(instance => isCounted(instance, standing))
  const servingCount = Math.min(service.servingCount, counted.length)
  const { size, spare, downCount, displacedCount } = measureCapacity(standing, servingCount)

  const ending = instances.filter(instance => nodes.includes(instance.node) && ends(instance))
  const lost = ending
    .filter(instance => isCounted(instance, standing))
    .toSorted((a, b) => (a.taskId < b.taskId ? -1 : 1))
  // A replacement that is starting may serve already. So it is protected, although it does not count as back.
  const lostCount = Math.min(lost.length, servingCount + service.startingCount)

  // The turn waits if the service can't spare its loss on top of all that is down, or about to end on other agents.
  const endingElsewhere = kind === 'framework' ? [] : counted.filter(({ node }) => others.get(node))
  const isTooMuch = lost.length > 0 && lostCount + downCount + displacedCount + endingElsewhere.length > spare
  const awaited = lost.length > 0 && (isOneByOne(service) || isTooMuch) ? lacks : []
  const sharedWith = findAgentToGoFirst(standing, others, isTooMuch ? endingElsewhere : [])

  // The turn needs an acceptance if the loss is too much even after that wait: displaced instances don't return, and
  // those that are tied to an agent may not.
  const isBeyondSpare = lostCount > 0 && lostCount + (holds ? downCount : displacedCount) > spare
  const needs = findNeed(service, ending.length > 0, isBeyondSpare)

  const numbers = { size, spare, downCount, displacedCount, lostCount }
  return { service, ...numbers, lost, hasCrashed, doubtful: listDoubtful(standing, ending), needs, awaited, sharedWith }
}

/** True if the instance counts as capacity of its service. */
function isCounted({ mayServe, names }: Instance, { service, hasCrashed, ledger }: ServiceStanding): boolean {
  if (!mayServe) return false
  if (!hasCrashed) return true

  // After a crash, a task that is too young for the ledger may be about to end anyway. With volumes, it still
  // makes a quorum.
  const mayMakeQuorum = service.holds !== undefined && service.wantedCount > 1
  return mayMakeQuorum || names.some(name => ledger.tasks.has(name))
}

/**
 * A service that is tied to its agents is measured against all the instances that it wants. For any other, an instance
 * counts only if it serves, is missing from the ledger, or was displaced by a drain.
 */
function measureCapacity({ service, lacks }: ServiceStanding, servingCount: number) {
  const { holds, wantedCount } = service
  const unaccountedCount = Math.max(0, wantedCount - servingCount - lacks.length)
  const displacedCount = Math.min(service.displacedCount ?? 0, unaccountedCount)
  if (holds)
    return { size: wantedCount, spare: countSpare(service, wantedCount), downCount: countDown(service), displacedCount }

  const size = Math.min(wantedCount, servingCount + lacks.length + displacedCount)
  return { size, spare: countSpare(service, size), downCount: lacks.length, displacedCount }
}

/**
 * A service that goes one by one waits for any other agent of its own that the run works on. Any other service waits only
 * for the first of `excess`: its instances that end elsewhere, if it can't spare them too.
 */
function findAgentToGoFirst(
  { service, hosts }: ServiceStanding,
  others: ReadonlyMap<NodeName, boolean>,
  excess: readonly Instance[],
): NodeName | undefined {
  if (isOneByOne(service)) return others.keys().find(node => hosts?.has(node))
  return excess[0]?.node
}

/** Returns the ending instances that were too young to count, if the app could not spare what ends once they do count. */
function listDoubtful(standing: ServiceStanding, ending: readonly Instance[]): readonly Instance[] {
  const { service } = standing
  if (service.kind === 'framework') return []

  const serving = service.servingCount > 0 ? ending.filter(({ mayServe }) => mayServe) : []
  const isRisky = serving.length + countDown(service) > countSpare(service)
  return isRisky ? serving.filter(instance => !isCounted(instance, standing)) : []
}

/** Returns the acceptance that a loss needs. The gravest losses need the `name` of their service. */
function findNeed(service: Service, losesTasks: boolean, isBeyondSpare: boolean): Impact['needs'] {
  const { kind, holds, wantedCount, schedulerAppId } = service
  if (kind !== 'framework') {
    if (!isBeyondSpare) return undefined
    return wantedCount === 1 ? 'app-outage' : 'name'
  }

  if (holds === 'volume' && isBeyondSpare) return 'name'
  // Of frameworks, only those of the SDK, whose scheduler is an app, are known to bring a task back.
  if (!schedulerAppId) return losesTasks ? 'task-loss' : undefined
  return holds && isBeyondSpare ? 'task-loss' : undefined
}
