// The agents that the leading master lists: where they are, how they stand, and how much of them is in use. Read-only.
import { z } from 'zod'
import type { AgentStanding } from '../../plan/facts/agent-standing.ts'
import { askBigJson, askJson, type Service } from '../http/service.ts'
import { registryOf } from './registry.ts'

export const agentPort = 5051

const amount = z.number().default(0)
const resources = z.object({ cpus: amount, mem: amount, disk: amount })

const agents = z.object({
  slaves: z.array(
    z.object({
      id: z.string(),
      pid: z.string(),
      active: z.boolean(),
      /** These two since Mesos 1.9. */
      deactivated: z.boolean().default(false),
      drain_info: z.object({ state: z.string() }).optional(),
      version: z.string().optional(),
      resources,
      used_resources: resources,
    }),
  ),
  /** After a change of leader: agents of the registry that have not registered again yet, for ten minutes at least. */
  recovered_slaves: z.array(z.object({ id: z.string(), hostname: z.string() })).default([]),
})

/** Shares from 0 to 1 of what the agent offers. */
export interface Utilization {
  readonly cpus: number
  readonly memory: number
  readonly disk: number
}

export interface MesosAgent {
  readonly id: string
  /**
   * From its pid, `slave(1)@10.0.0.5:5051`. While Mesos waits for it after a change of leader, its
   * host name, which is the address on DC/OS.
   */
  readonly address: string
  readonly standing: AgentStanding
  /** Of Mesos. */
  readonly version?: string | undefined
  /** Null for one that the leading master has not heard of since it leads. */
  readonly used: Utilization | null
}

/**
 * Asks the leading master. `/slaves` is much smaller than `/state`.
 * @throws UnexpectedAnswer on a standby (307), or if no leader is known (503)
 */
export async function registeredAgents(master: Service): Promise<readonly MesosAgent[]> {
  const { slaves, recovered_slaves: awaited } = await askBigJson(master, '/slaves', agents)
  // Of these the master lists little more than the name.
  const { agents: kept = [], gone = [] } = awaited.length > 0 ? await registryOf(master) : {}
  // One that is marked gone stays among them until the next change of leader (MESOS-9739).
  const goneIds = new Set(gone.map(({ id }) => id))
  const deactivated = new Set(kept.flatMap(agent => (agent.deactivated ? [agent.id] : [])))
  return [
    ...slaves.map(agent => ({
      id: agent.id,
      address: addressOfPid(agent.pid),
      version: agent.version,
      standing: standingOf(agent),
      used: usedOf(agent),
    })),
    ...awaited
      .filter(({ id }) => !goneIds.has(id))
      .map(({ id, hostname }) => ({
        id,
        address: hostname,
        used: null,
        standing: deactivated.has(id) ? ('deactivated' as const) : ('not active' as const),
      })),
  ]
}

/** Whether the leader knows it only from the registry, and waits for it to register again. */
export const isAwaited = ({ used }: MesosAgent): boolean => used === null

/** `slave(1)@10.0.0.5:5051` → `10.0.0.5`. */
const addressOfPid = (pid: string): string => /@([^@]+):\d+$/.exec(pid)?.[1] ?? pid

type Listed = z.output<typeof agents>['slaves'][number]

/** A drained agent is deactivated and not active, whether it runs or not (seen on Mesos 1.12). */
function standingOf({ active, deactivated, drain_info: drain }: Listed): AgentStanding {
  if (drain?.state === 'DRAINING') return 'draining'
  if (drain?.state === 'DRAINED') return 'drained'
  if (deactivated) return 'deactivated'
  return active ? 'active' : 'not active'
}

function usedOf({ resources: all, used_resources: used }: Listed): Utilization {
  const share = (part: number, whole: number) => (whole > 0 ? part / whole : 0)
  return { cpus: share(used.cpus, all.cpus), memory: share(used.mem, all.mem), disk: share(used.disk, all.disk) }
}

const maintenance = z.object({ down_machines: z.array(z.object({ ip: z.string().default('') })).default([]) })

/** Addresses of the machines that are down for maintenance; their agents are not registered. @throws UnexpectedAnswer */
export async function inMaintenance(master: Service): Promise<readonly string[]> {
  const { down_machines: down } = await askJson(master, '/maintenance/status', maintenance)
  return down.map(({ ip }) => ip)
}
