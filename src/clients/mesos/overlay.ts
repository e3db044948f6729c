// Asks the leading master which subnets agents have in overlay networks.
import { z } from 'zod'
import { readJson, type Service } from '../http/service.ts'

const path = '/overlay-master/state'
const state = z.object({
  agents: z
    .array(
      z.object({
        ip: z.string(),
        overlays: z
          .array(z.object({ info: z.object({ name: z.string() }), subnet: z.string().nullable().default(null) }))
          .default([]),
      }),
    )
    .default([]),
})

export interface AgentSubnets {
  readonly ip: string
  readonly subnets: readonly { readonly overlay: string; readonly subnet: string | null }[]
}

/** Returns each agent's subnets, or an empty list if the overlay network is disabled. @throws UnexpectedAnswer */
export async function overlaySubnets(master: Service): Promise<readonly AgentSubnets[]> {
  const answer = await master.ask({ path, big: true })
  if (answer.status === 404) return []
  const { agents } = readJson(master, path, answer, state)
  return agents.map(({ ip, overlays }) => ({
    ip,
    subnets: overlays.map(({ info, subnet }) => ({ overlay: info.name, subnet })),
  }))
}
