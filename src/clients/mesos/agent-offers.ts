// Reads what agents offer, which decides what can run there.
import { z } from 'zod'
import { askBigJson, type Service } from '../http/service.ts'

const attribute = z.union([z.string(), z.number()]).transform(String)
const amount = z.number().default(0)
const size = z.object({ cpus: amount, mem: amount, disk: amount, gpus: amount })
const agents = z.object({
  slaves: z.array(
    z.object({
      hostname: z.string(),
      attributes: z.record(z.string(), attribute).default({}),
      unreserved_resources: size,
      reserved_resources: z.record(z.string(), size).default({}),
    }),
  ),
})

/** Amounts of resources. Memory and disk are in MB. */
export type AgentSize = Readonly<z.output<typeof size>>

export interface AgentOffers {
  readonly hostname: string
  readonly attributes: Readonly<Record<string, string>>
  /** The agent's resources by role, whether in use or not. `*` means unreserved. */
  readonly resources: readonly (readonly [role: string, AgentSize])[]
}

/** Fetches every agent's attributes and resources from the leading master. @throws UnexpectedAnswer */
export async function agentOffers(master: Service): Promise<readonly AgentOffers[]> {
  const { slaves } = await askBigJson(master, '/slaves', agents)
  return slaves.map(({ hostname, attributes, unreserved_resources: unreserved, reserved_resources: reserved }) => ({
    hostname,
    attributes,
    resources: [['*', unreserved], ...Object.entries(reserved)],
  }))
}
