// Asks the leading master which subnets agents have in overlay networks.
import { z } from 'zod'
import { type HttpService, parseJsonResponse } from '../http/service.ts'

const path = '/overlay-master/state'
const stateSchema = z.object({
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

/** Returns each agent's subnets, or an empty list if the overlay network is disabled. @throws UnexpectedResponseError */
export async function fetchOverlaySubnets(master: HttpService): Promise<readonly AgentSubnets[]> {
  const answer = await master.request({ path, big: true })
  if (answer.status === 404) return []
  const { agents } = parseJsonResponse(master, path, answer, stateSchema)
  return agents.map(({ ip, overlays }) => ({
    ip,
    subnets: overlays.map(({ info, subnet }) => ({ overlay: info.name, subnet })),
  }))
}
