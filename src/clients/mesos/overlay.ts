// Asks the leading master and the agents about their subnets in overlay networks (dcos/dcos-mesos-modules overlay/).
import { z } from 'zod'
import { type HttpService, parseJsonResponse } from '../http/service.ts'

const agentSchema = z.object({
  ip: z.string(),
  overlays: z
    .array(
      z.object({
        /** `subnet` is the range from which all agents get theirs. */
        info: z.object({ name: z.string(), subnet: z.string().optional() }),
        subnet: z.string().nullable().default(null),
        backend: z.object({ vxlan: z.object({ vtep_ip: z.string() }).optional() }).optional(),
      }),
    )
    .default([]),
})
export type OverlayAgent = z.output<typeof agentSchema>

const stateSchema = z.object({ agents: z.array(agentSchema).default([]) })

/** Returns what the master has given each agent, or undefined if the overlay network is disabled. */
export async function fetchOverlayAgents(master: HttpService): Promise<readonly OverlayAgent[] | undefined> {
  const requestPath = '/overlay-master/state'
  const response = await master.request({ path: requestPath, isLarge: true })
  return response.status === 404 ? undefined : parseJsonResponse(master, requestPath, response, stateSchema).agents
}

/** Returns what an agent has configured, or undefined if it has no overlay module. */
export async function fetchOverlaysOfAgent(agentService: HttpService): Promise<OverlayAgent | undefined> {
  const requestPath = '/overlay-agent/overlay'
  const response = await agentService.request({ path: requestPath })
  return response.status === 404 ? undefined : parseJsonResponse(agentService, requestPath, response, agentSchema)
}

export interface AgentSubnets {
  readonly ip: string
  readonly subnets: readonly { readonly overlay: string; readonly subnet: string | null }[]
}

/** Returns each agent's subnets, or an empty list if the overlay network is disabled. @throws UnexpectedResponseError */
export const fetchOverlaySubnets = async (master: HttpService): Promise<readonly AgentSubnets[]> =>
  ((await fetchOverlayAgents(master)) ?? []).map(({ ip, overlays }) => ({
    ip,
    subnets: overlays.map(({ info, subnet }) => ({ overlay: info.name, subnet })),
  }))
