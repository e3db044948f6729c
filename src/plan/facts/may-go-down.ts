// Says whether agents may go down now: what their services would lose, and what those wait for. Pure.

import type { Tolerance } from '../actions/node.ts'
import type { RunMemory } from '../memory.ts'
import type { NodeName, RollingPart } from '../types.ts'
import { sanitizeServiceName } from '../values.ts'
import { countDown, countSpare, type Instance, type Service } from './services.ts'
import { getServiceKey, listCrashingServices, type MissingTask } from './task-ledger.ts'

export interface ServicesView {
  /** By `getServiceKey`. */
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

/** What a turn means to one service. */
export interface Impact {
  readonly service: Service
  /** The instances that count, and how many of them may be down. */
  readonly size: number
  readonly spare: number
  readonly downCount: number
  /** Those that earlier runs have taken. They don't return, so nothing waits for them. */
  readonly displacedCount: number
  /** Those that end, and may serve. If Marathon calls fewer healthy, `lostCount` is lower. */
  readonly lost: readonly Instance[]
  readonly lostCount: number
  readonly hasCrashed: boolean
  /** Those that end and serve, but are young after a crash, if the app could not spare them. Time tells whether they last. */
  readonly doubtful: readonly Instance[]
  /** The acceptance that the loss needs: a bare one, or one with the name of the service. */
  readonly needs: 'app-outage' | 'task-loss' | 'name' | undefined
  /** The tasks that must be back first, whatever was accepted. */
  readonly awaited: readonly MissingTask[]
  /** The other agent that must be done first. */
  readonly sharedWith: NodeName | undefined
}

export const getServiceName = ({ name }: Service): string => sanitizeServiceName(name)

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

/** No two of its agents go down together, whether or not its tasks end. */
const isOneByOne = ({ holds, kind, isBatch }: Service): boolean =>
  holds !== undefined || (kind === 'framework' && !isBatch)

/** Returns the service whose agents among `nodes` need the most turns, however wide a rollout may be. */
export function findBottleneck(
  services: ServicesView['services'],
  nodes: ReadonlySet<NodeName>,
  endsTasks: boolean,
): RollingPart['bottleneck'] {
  const candidates = [...services.values()].flatMap(service => {
    const hosts = service.instances.flatMap(({ node }) => (nodes.has(node) ? node : []))
    const agentCount = new Set(hosts).size
    if (service.isIgnored || agentCount < 2) return []
    if (isOneByOne(service)) return { service: getServiceName(service), turns: agentCount }
    if (!endsTasks || service.kind === 'framework') return []
    const turns = Math.min(agentCount, Math.ceil(hosts.length / countSpare(service)))
    return { service: getServiceName(service), turns }
  })
  return candidates.toSorted((a, b) => b.turns - a.turns)[0]
}

/** Returns the function that judges a turn. It costs only as much as runs on the turn's agents. */
export function createTurnJudge({ services, ledger, missing }: ServicesView): (turn: Turn) => readonly Impact[] {
  const missingByKey = Map.groupBy(missing, getServiceKey)
  const crashing = listCrashingServices(ledger)
  const nodesByKey = new Map<string, Set<NodeName>>()
  const keysByNode = new Map<NodeName, Set<string>>()
  const place = (key: string, node: NodeName): void => {
    nodesByKey.set(key, (nodesByKey.get(key) ?? new Set()).add(node))
    keysByNode.set(node, (keysByNode.get(node) ?? new Set()).add(key))
  }
  for (const [key, { instances }] of services) for (const { node } of instances) place(key, node)
  // Mesos no longer lists the tasks of a drained agent.
  for (const task of ledger.tasks.values()) place(getServiceKey(task), task.node)

  const judge = (key: string, service: Service, { nodes, ends, others = new Map() }: Turn): Impact => {
    const { instances, holds, kind, wantedCount } = service
    const hasCrashed = crashing.has(key)
    // The young task of an app that crashes may be about to end anyway. With volumes, it still makes a quorum.
    const counts = ({ mayServe, names }: Instance): boolean =>
      mayServe &&
      (!hasCrashed || (holds !== undefined && wantedCount > 1) || names.some(name => ledger.tasks.has(name)))
    const counted = instances.filter(counts)
    const servingCount = Math.min(service.servingCount, counted.length)
    const ending = instances.filter(instance => nodes.includes(instance.node) && ends(instance))
    const lost = ending.filter(counts).toSorted((a, b) => (a.taskId < b.taskId ? -1 : 1))
    // A replacement that is starting may serve already. So it is protected, although it does not count as back.
    const lostCount = Math.min(lost.length, servingCount + service.startingCount)
    const lacks = (missingByKey.get(key) ?? []).filter(task => task.isApp || task.mustReturn)
    const displacedCount = Math.min(service.displacedCount ?? 0, Math.max(0, wantedCount - servingCount - lacks.length))
    const size = holds ? wantedCount : Math.min(wantedCount, servingCount + lacks.length + displacedCount)
    const spare = countSpare(service, size)
    const downCount = holds ? countDown(service) : lacks.length

    const goesOneByOne = isOneByOne(service)
    const going = kind === 'framework' ? [] : counted.filter(({ node }) => others.get(node))
    const isTooMuch = lost.length > 0 && lostCount + downCount + displacedCount + going.length > spare
    const sharedWith = goesOneByOne
      ? others.keys().find(node => nodesByKey.get(key)?.has(node))
      : isTooMuch
        ? going[0]?.node
        : undefined
    const awaited = lost.length > 0 && (goesOneByOne || isTooMuch) ? lacks : []
    const isBeyond = lostCount > 0 && lostCount + (holds ? downCount : displacedCount) > spare
    const needs = findNeed(service, ending.length > 0, isBeyond)
    const serving = ending.filter(({ mayServe }) => mayServe && service.servingCount > 0)
    const isRisky = kind !== 'framework' && serving.length + countDown(service) > countSpare(service)
    const doubtful = isRisky ? serving.filter(instance => !counts(instance)) : []
    const numbers = { size, spare, downCount, displacedCount, lostCount }
    return { service, ...numbers, lost, hasCrashed, doubtful, needs, awaited, sharedWith }
  }

  return turn =>
    [...new Set(turn.nodes.flatMap(node => [...(keysByNode.get(node) ?? [])]))].flatMap(key => {
      const service = services.get(key)
      return service && !service.isIgnored && service.wantedCount > 0 ? judge(key, service, turn) : []
    })
}

/** Only Marathon and the SDK are known to bring a task back. */
function findNeed(service: Service, losesTasks: boolean, isBeyondSpare: boolean): Impact['needs'] {
  const { kind, holds, wantedCount, schedulerAppId } = service
  if (kind !== 'framework') return isBeyondSpare ? (wantedCount === 1 ? 'app-outage' : 'name') : undefined
  if (holds === 'volume' && isBeyondSpare) return 'name'
  return (schedulerAppId ? holds && isBeyondSpare : losesTasks) ? 'task-loss' : undefined
}
