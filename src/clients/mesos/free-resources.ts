// Reads what is free on each agent. Read-only.
import { z } from 'zod'
import { fetchLargeServiceJson, type HttpService } from '../http/service.ts'
import { type AgentCapacity, type AgentResourceAmounts, agentCapacitySchema } from './agent-offers.ts'

const namedSchema = z.object({ name: z.string() })
const portsSchema = z.object({ ports: z.string().default('') })
const agentsSchema = z.object({
  slaves: z.array(
    z.intersection(
      agentCapacitySchema,
      z.object({
        id: z.string(),
        domain: z.object({ fault_domain: z.object({ region: namedSchema, zone: namedSchema }).optional() }).optional(),
        resources: portsSchema,
        used_resources: portsSchema,
        used_resources_full: z
          .array(
            z.object({
              name: z.string(),
              scalar: z.object({ value: z.number() }).optional(),
              role: z.string().default('*'),
              reservations: z.array(z.object({ role: z.string().optional() })).default([]),
            }),
          )
          .default([]),
      }),
    ),
  ),
})

/** Its `resources` are those that no task uses. Its `attributes` also have Marathon's `@region` and `@zone`. */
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
    const subtractUsed = (role: string, total: AgentResourceAmounts): AgentResourceAmounts => {
      const used = agent.used_resources_full.filter(each => (each.reservations.at(-1)?.role ?? each.role) === role)
      const getFree = (resource: keyof AgentResourceAmounts): number =>
        used.reduce((free, { name, scalar }) => free - (name === resource ? (scalar?.value ?? 0) : 0), total[resource])
      return { cpus: getFree('cpus'), mem: getFree('mem'), disk: getFree('disk'), gpus: getFree('gpus') }
    }
    const totals = Object.entries({ ...agent.reserved_resources, '*': agent.unreserved_resources })
    const domain = agent.domain?.fault_domain
    return {
      id: agent.id,
      hostname: agent.hostname,
      attributes: { ...agent.attributes, ...(domain && { '@region': domain.region.name, '@zone': domain.zone.name }) },
      resources: totals.map(([role, total]) => [role, subtractUsed(role, total)]),
      isPortFree: port => hasPort(agent.resources.ports, port) && !hasPort(agent.used_resources.ports, port),
    }
  })
}
