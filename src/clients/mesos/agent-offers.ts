// Reads what agents offer, which decides what can run there.
import { z } from 'zod'
import { fetchLargeServiceJson, type HttpService } from '../http/service.ts'

const attributeSchema = z.union([z.string(), z.number()]).transform(String)
const amountSchema = z.number().default(0)
const sizeSchema = z.object({ cpus: amountSchema, mem: amountSchema, disk: amountSchema, gpus: amountSchema })
const namedSchema = z.object({ name: z.string() })
export const domainSchema = z.object({ fault_domain: z.object({ region: namedSchema, zone: namedSchema }).optional() })
export const agentCapacitySchema = z.object({
  hostname: z.string(),
  attributes: z.record(z.string(), attributeSchema).default({}),
  domain: domainSchema.optional(),
  unreserved_resources: sizeSchema,
  reserved_resources: z.record(z.string(), sizeSchema).default({}),
})
const agentsSchema = z.object({ slaves: z.array(agentCapacitySchema) })

/** Amounts of resources. Memory and disk are in MB. */
export type AgentResourceAmounts = Readonly<z.output<typeof sizeSchema>>

export interface AgentCapacity {
  readonly hostname: string
  /** With `@region` and `@zone`, which is what Marathon's constraints call the agent's fault domain. */
  readonly attributes: Readonly<Record<string, string>>
  /** The agent's resources by role, whether in use or not. `*` means unreserved. */
  readonly resources: readonly (readonly [role: string, AgentResourceAmounts])[]
}

/** Fetches every agent's attributes and resources from the leading master. @throws UnexpectedResponseError */
export async function fetchAgentCapacities(master: HttpService): Promise<readonly AgentCapacity[]> {
  const { slaves } = await fetchLargeServiceJson(master, '/slaves', agentsSchema)
  return slaves.map(toAgentCapacity)
}

export function toAgentCapacity(agent: z.output<typeof agentCapacitySchema>): AgentCapacity {
  const domain = agent.domain?.fault_domain
  return {
    hostname: agent.hostname,
    attributes: { ...agent.attributes, ...(domain && { '@region': domain.region.name, '@zone': domain.zone.name }) },
    resources: [['*', agent.unreserved_resources], ...Object.entries(agent.reserved_resources)],
  }
}
