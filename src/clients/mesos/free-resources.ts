// Reads what is free on each agent. Read-only.
import { z } from 'zod'
import { fetchLargeServiceJson, type HttpService } from '../http/service.ts'
import {
  type AgentCapacity,
  type AgentResourceAmounts,
  agentCapacitySchema,
  domainSchema,
  toAgentCapacity,
} from './agent-offers.ts'
import { fetchMesosFlags } from './master-metrics.ts'

const portsSchema = z.object({ ports: z.string().default('') })
const resourceSchema = z.object({
  name: z.string(),
  scalar: z.object({ value: z.number() }).optional(),
  role: z.string().default('*'),
  reservations: z.array(z.object({ role: z.string().optional() })).default([]),
  disk: z.object({ source: z.object({}).optional() }).optional(),
})
const agentSchema = agentCapacitySchema.extend({
  id: z.string(),
  resources: portsSchema,
  used_resources: portsSchema,
  used_resources_full: z.array(resourceSchema).default([]),
  unreserved_resources_full: z.array(resourceSchema).default([]),
  reserved_resources_full: z.record(z.string(), z.array(resourceSchema)).default({}),
})
const agentsSchema = z.object({ slaves: z.array(agentSchema) })

type Resource = z.output<typeof resourceSchema>

/** Its `resources` are those that no task uses. Their `disk` is the root disk, which has the sandboxes. */
export interface FreeAgent extends AgentCapacity {
  readonly id: string
  isPortFree(port: number): boolean
}

/** @param ranges such as `[1025-2180, 2182-3887]` */
const hasPort = (ranges: string, port: number): boolean =>
  ranges.matchAll(/(\d+)-(\d+)/g).some(([, first, last]) => Number(first) <= port && port <= Number(last))

/** @throws UnexpectedResponseError */
export async function fetchFreeResources(master: HttpService): Promise<readonly FreeAgent[]> {
  const { slaves } = await fetchLargeServiceJson(master, '/slaves', agentsSchema)
  return slaves.map(agent => {
    const capacity = toAgentCapacity(agent)
    return {
      ...capacity,
      id: agent.id,
      resources: capacity.resources.map(([role, total]) => [role, subtract(total, listUnavailable(agent, role))]),
      isPortFree: port => hasPort(agent.resources.ports, port) && !hasPort(agent.used_resources.ports, port),
    }
  })
}

/** Lists the resources of a role that are in use, and its disks that take only volumes, such as MOUNT disks. */
function listUnavailable(agent: z.output<typeof agentSchema>, role: string): readonly Resource[] {
  const isVolumeDisk = ({ disk }: Resource): boolean => disk?.source !== undefined
  const all = role === '*' ? agent.unreserved_resources_full : (agent.reserved_resources_full[role] ?? [])
  const used = agent.used_resources_full.filter(each => (each.reservations.at(-1)?.role ?? each.role) === role)
  return [...all.filter(isVolumeDisk), ...used.filter(each => !isVolumeDisk(each))]
}

function subtract(total: AgentResourceAmounts, resources: readonly Resource[]): AgentResourceAmounts {
  const getRest = (wanted: keyof AgentResourceAmounts): number =>
    resources.reduce((rest, { name, scalar }) => rest - (name === wanted ? (scalar?.value ?? 0) : 0), total[wanted])
  return { cpus: getRest('cpus'), mem: getRest('mem'), disk: getRest('disk'), gpus: getRest('gpus') }
}

/** Returns the region of a master, or undefined if it names none. Mesos prints the flag `--domain` as JSON. */
export async function fetchLocalRegion(master: HttpService): Promise<string | undefined> {
  const { domain = '{}' } = await fetchMesosFlags(master)
  try {
    return domainSchema.parse(JSON.parse(domain)).fault_domain?.region.name
  } catch {
    return undefined
  }
}
