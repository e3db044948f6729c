// Reads the agents that the leading master lists: their addresses, states and utilization. Read-only.
import { z } from 'zod'
import type { AgentStatus } from '../../plan/facts/agent-status.ts'
import { fetchLargeServiceJson, fetchServiceJson, type HttpService } from '../http/service.ts'
import { fetchRegistry } from './registry.ts'

export const agentPort = 5051

const amountSchema = z.number().default(0)
const resourcesSchema = z.object({ cpus: amountSchema, mem: amountSchema, disk: amountSchema })

const agentsSchema = z.object({
  slaves: z.array(
    z.object({
      id: z.string(),
      pid: z.string(),
      hostname: z.string().optional(),
      active: z.boolean(),
      /** `deactivated` and `drain_info` exist since Mesos 1.9. */
      deactivated: z.boolean().default(false),
      drain_info: z.object({ state: z.string() }).optional(),
      estimated_drain_start_time_seconds: z.number().optional(),
      version: z.string().optional(),
      resources: resourcesSchema,
      used_resources: resourcesSchema,
    }),
  ),
  /**
   * Agents in the registry that have not re-registered since the leader changed. Mesos waits at least ten minutes for
   * them.
   */
  recovered_slaves: z.array(z.object({ id: z.string(), hostname: z.string() })).default([]),
})

/** The fraction of each of the agent's resources that is in use, from 0 to 1. */
export interface AgentUtilization {
  readonly cpus: number
  readonly memory: number
  readonly disk: number
}

export interface MesosAgent {
  readonly id: string
  /**
   * The address in the agent's pid, such as `slave(1)@10.0.0.5:5051`. While Mesos waits for the agent to re-register,
   * this is its host name, which on DC/OS is the address.
   */
  readonly address: string
  /** What it calls itself. With its address, that is its machine in a maintenance schedule. */
  readonly hostname?: string | undefined
  readonly state: AgentStatus
  /** When its drain began. Only the leader that got the order knows it. */
  readonly drainedSince?: string | undefined
  /** The agent's Mesos version. */
  readonly version?: string | undefined
  /** The agent's utilization. Null if it has not registered with the current leader yet. */
  readonly utilization: AgentUtilization | null
}

/**
 * Fetches the agents from the leading master's `/slaves`, which is much smaller than `/state`.
 * @throws UnexpectedResponseError on a standby (307), or if no leader is known (503)
 */
export async function fetchRegisteredAgents(master: HttpService): Promise<readonly MesosAgent[]> {
  const { slaves, recovered_slaves: awaitedAgents } = await fetchLargeServiceJson(master, '/slaves', agentsSchema)
  // `/slaves` has little more than the name of an agent that has not re-registered, so read the registry too.
  const { agents: registryAgents = [], gone = [] } = awaitedAgents.length > 0 ? await fetchRegistry(master) : {}
  // An agent that is marked gone stays in `recovered_slaves` until the next change of leader (MESOS-9739).
  const goneAgentIds = new Set(gone.map(({ id }) => id))
  const deactivatedAgentIds = new Set(registryAgents.flatMap(agent => (agent.deactivated ? [agent.id] : [])))
  return [
    ...slaves.map(listedAgent => ({
      id: listedAgent.id,
      address: addressOfPid(listedAgent.pid),
      hostname: listedAgent.hostname,
      drainedSince: listedAgent.estimated_drain_start_time_seconds
        ? new Date(listedAgent.estimated_drain_start_time_seconds * 1000).toISOString()
        : undefined,
      version: listedAgent.version,
      state: standingOf(listedAgent),
      utilization: usedOf(listedAgent),
    })),
    ...awaitedAgents
      .filter(({ id }) => !goneAgentIds.has(id))
      .map(({ id, hostname }) => ({
        id,
        address: hostname,
        utilization: null,
        state: deactivatedAgentIds.has(id) ? ('deactivated' as const) : ('not active' as const),
      })),
  ]
}

/** True if the leader knows the agent only from the registry, and is waiting for it to register again. */
export const isAwaitingReregistration = ({ utilization }: MesosAgent): boolean => utilization === null

/** Returns the address in an agent's pid: `10.0.0.5` for `slave(1)@10.0.0.5:5051`. */
const addressOfPid = (agentPid: string): string => /@([^@]+):\d+$/.exec(agentPid)?.[1] ?? agentPid

type Listed = z.output<typeof agentsSchema>['slaves'][number]

/**
 * Returns the agent's status. A drained agent is deactivated and not active, whether it runs or not (seen on Mesos
 * 1.12).
 */
function standingOf({ active, deactivated, drain_info: drainInfo }: Listed): AgentStatus {
  if (drainInfo?.state === 'DRAINING') return 'draining'
  if (drainInfo?.state === 'DRAINED') return 'drained'
  if (deactivated) return 'deactivated'
  return active ? 'active' : 'not active'
}

function usedOf({ resources: total, used_resources: used }: Listed): AgentUtilization {
  const share = (usedAmount: number, totalAmount: number) => (totalAmount > 0 ? usedAmount / totalAmount : 0)
  return { cpus: share(used.cpus, total.cpus), memory: share(used.mem, total.mem), disk: share(used.disk, total.disk) }
}

const machineSchema = z.object({ hostname: z.string().optional(), ip: z.string().optional() })
const maintenanceSchema = z.object({ down_machines: z.array(machineSchema).default([]) })

/** Returns the machines that are down for maintenance. @throws UnexpectedResponseError */
export const fetchMachinesInMaintenance = async (
  master: HttpService,
): Promise<readonly z.output<typeof machineSchema>[]> =>
  (await fetchServiceJson(master, '/maintenance/status', maintenanceSchema)).down_machines

const windowSchema = z.object({
  machine_ids: z.array(machineSchema).default([]),
  unavailability: z.object({
    start: z.object({ nanoseconds: z.number() }),
    duration: z.object({ nanoseconds: z.number() }).optional(),
  }),
})
const scheduleSchema = z.object({ windows: z.array(windowSchema).default([]) })

/** @throws UnexpectedResponseError */
export const fetchMaintenanceWindows = async (master: HttpService): Promise<readonly z.output<typeof windowSchema>[]> =>
  (await fetchServiceJson(master, '/maintenance/schedule', scheduleSchema)).windows
