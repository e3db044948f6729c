// What a simulated Mesos cluster consists of: agents, frameworks and tasks, as the leading master knows them.
import type { JsonObject } from './json.ts'
import type { Standing } from './mesos-draining.ts'

export type Task = {
  readonly id: string
  readonly name: string
  readonly frameworkId: string
  readonly agentId: string
  /** `TASK_RUNNING`, `TASK_KILLING`, `TASK_UNREACHABLE`, or how it has ended. */
  readonly state: string
  readonly cpus: number
  readonly mem: number
  readonly gpus?: number
  readonly role: string
  readonly containerId: string
  readonly startingAt: number
  readonly runningAt: number
  readonly endedAt?: number
  /** Of one with a health check: the time of its first result, which may be yet to come. */
  readonly healthyAt?: number
  /** Of one that will fail. */
  readonly failsAt?: number
  /** Of one that ignores TERM: how many seconds it lives on after a kill. */
  readonly endsAfterKill?: number
  readonly killedAt?: number
  readonly executorPid: number
  readonly statusUuid: string
  /** The agent's address, for the task's network. */
  readonly address: string
}

export type AgentInfo = {
  readonly id: string
  readonly hostname: string
  readonly port: number
  readonly attributes: Readonly<Record<string, string>>
  readonly cpus: number
  readonly mem: number
  readonly disk: number
  readonly ports: { readonly begin: number; readonly end: number }
}

export type Agent = {
  readonly info: AgentInfo
  readonly version: string
  readonly connected: boolean
  /** Unix seconds. */
  readonly registeredTime: number
  readonly reregisteredTime: number | undefined
  readonly lastPong: number
  /** At runtime, as `/slaves` lists it. */
  readonly reserved: readonly JsonObject[]
  readonly standing: Standing
  /** Unix seconds. */
  readonly drainStart?: number
}

export const isActive = ({ connected, standing }: Agent): boolean => connected && !standing.deactivated

export type Framework = {
  readonly id: string
  readonly name: string
  readonly role: string
  readonly connected: boolean
  readonly hostname: string
  readonly webuiUrl: string
  readonly registeredTime: number
  readonly reregisteredTime: number | undefined
}

export type Unreachable = { readonly id: string; readonly since: number }

/** Everything a leading master answers from. Empty on every other master. */
export type Cluster = {
  readonly agents: ReadonlyMap<string, Agent>
  /** In the registry, but not back since this master leads. */
  readonly recovered: ReadonlyMap<string, AgentInfo>
  readonly unreachable: ReadonlyMap<string, Unreachable>
  readonly frameworks: ReadonlyMap<string, Framework>
  readonly tasks: ReadonlyMap<string, Task>
  /** The last ones that ended since this master leads; the next leader knows none of them. */
  readonly ended: readonly Task[]
}

export const hasEnded = ({ endedAt }: Task): boolean => endedAt !== undefined

/** Whether it uses resources on an agent that is there. */
export const isOnAgent = ({ state }: Task): boolean => state === 'TASK_RUNNING' || state === 'TASK_KILLING'

export const isHealthy = ({ healthyAt, endedAt = Date.now() / 1000 }: Task): boolean =>
  healthyAt !== undefined && healthyAt <= endedAt

export const healthCheckOf = ({ healthyAt }: Task): JsonObject =>
  healthyAt === undefined ? {} : { health_check: { type: 'COMMAND', command: { value: 'true' } } }

export type Status = { readonly state: string; readonly timestamp: number; readonly healthy?: boolean }

/** What was said of a task, oldest first. A result of its health check replaces the status before it (Master::updateTask). */
export function statusesOf(task: Task): readonly Status[] {
  const { state, startingAt, runningAt, healthyAt = 0, killedAt, endedAt } = task
  return [
    { state: 'TASK_STARTING', timestamp: startingAt },
    { state: 'TASK_RUNNING', timestamp: runningAt, ...(isHealthy(task) && { timestamp: healthyAt, healthy: true }) },
    ...(killedAt === undefined ? [] : [{ state: 'TASK_KILLING', timestamp: killedAt }]),
    ...(endedAt === undefined ? [] : [{ state, timestamp: endedAt }]),
  ]
}

export const noCluster: Cluster = {
  agents: new Map(),
  recovered: new Map(),
  unreachable: new Map(),
  frameworks: new Map(),
  tasks: new Map(),
  ended: [],
}

export type MasterIdentity = {
  readonly id: string
  readonly address: string
  readonly version: string
}

const masterCapabilities = ['AGENT_UPDATE', 'AGENT_DRAINING', 'QUOTA_V2']
export const agentCapabilities = [
  ...['MULTI_ROLE', 'HIERARCHICAL_ROLE', 'RESERVATION_REFINEMENT', 'RESOURCE_PROVIDER'],
  ...['RESIZE_VOLUME', 'AGENT_OPERATION_FEEDBACK', 'AGENT_DRAINING', 'TASK_RESOURCE_LIMITS'],
]
export const capabilityNames: readonly string[] = masterCapabilities

/** MasterInfo as in ZooKeeper and in the registry. `ip` is the address in network byte order read as little endian. */
export function masterInfo({ id, address, version }: MasterIdentity): JsonObject {
  const ip = Buffer.from(address.split('.').map(Number)).readUInt32LE()
  return {
    address: { hostname: address, ip: address, port: 5050 },
    capabilities: masterCapabilities.map(type => ({ type })),
    hostname: address,
    id,
    ip,
    pid: `master@${address}:5050`,
    port: 5050,
    version,
  }
}
