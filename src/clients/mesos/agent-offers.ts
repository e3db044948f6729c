// Reads what agents offer, which decides what can run there.
import { z } from 'zod'
import { fetchLargeServiceJson, type HttpService } from '../http/service.ts'

const attributeSchema = z.union([z.string(), z.number()]).transform(String)
const amountSchema = z.number().default(0)
const sizeSchema = z.object({ cpus: amountSchema, mem: amountSchema, disk: amountSchema, gpus: amountSchema })
export const agentCapacitySchema = z.object({
  hostname: z.string(),
  attributes: z.record(z.string(), attributeSchema).default({}),
  unreserved_resources: sizeSchema,
  reserved_resources: z.record(z.string(), sizeSchema).default({}),
})
const agentsSchema = z.object({ slaves: z.array(agentCapacitySchema) })

/** Amounts of resources. Memory and disk are in MB. */
export type AgentResourceAmounts = Readonly<z.output<typeof sizeSchema>>

export interface AgentCapacity {
  readonly hostname: string
  readonly attributes: Readonly<Record<string, string>>
  /** The agent's resources by role, whether in use or not. `*` means unreserved. */
  readonly resources: readonly (readonly [role: string, AgentResourceAmounts])[]
}

/** Fetches every agent's attributes and resources from the leading master. @throws UnexpectedResponseError */
export async function fetchAgentCapacities(master: HttpService): Promise<readonly AgentCapacity[]> {
  const { slaves } = await fetchLargeServiceJson(master, '/slaves', agentsSchema)
  return slaves.map(({ hostname, attributes, unreserved_resources: unreserved, reserved_resources: reserved }) => ({
    hostname,
    attributes,
    resources: [['*', unreserved], ...Object.entries(reserved)],
  }))
}
