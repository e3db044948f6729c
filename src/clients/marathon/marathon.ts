// Asks Marathon for its leader, apps and deployments. Read-only.
import { setTimeout as pause } from 'node:timers/promises'
import { z } from 'zod'
import { fetchLargeServiceJson, fetchServiceJson, type HttpService, UnexpectedResponseError } from '../http/service.ts'
import { fetchPodStatuses } from './pods.ts'

export const marathonPort = 8080

const infoSchema = z.object({
  version: z.string(),
  leader: z.string().nullish(),
  frameworkId: z.string().nullish(),
})

export interface MarathonInfo {
  readonly version: string
  /** `host:port` of the leader. */
  readonly leader: string | null
  readonly frameworkId: string | null
}

export async function fetchMarathonInfo(marathon: HttpService): Promise<MarathonInfo> {
  const marathonInfo = await fetchServiceJson(marathon, '/v2/info', infoSchema)
  const { version } = marathonInfo
  return { version, leader: marathonInfo.leader ?? null, frameworkId: marathonInfo.frameworkId ?? null }
}

/** A standby waits 10 s for a leader that hangs. */
const forwardedPingMs = 1000

/**
 * Checks that this Marathon instance answers, whatever its leader does. A standby forwards every path, `/ping` too
 * (mesosphere/marathon LeaderProxyFilter). But it refuses a request that has passed through it before, without asking
 * the leader. It logs that as an error, so it gets such a request only if a plain one has not succeeded.
 * @throws if it does not answer
 */
export async function pingMarathon(marathon: HttpService, address: string): Promise<true> {
  const ping = async (headers?: Readonly<Record<string, string>>): Promise<true> => {
    const { status, body } = await marathon.request({ path: '/ping', ...(headers && { headers }) })
    // Only a standby answers 502. Up to 1.6, it answers 503 if it knows no leader.
    if (status === 200 || status === 502 || (status === 503 && body.includes('determine the current leader')))
      return true
    throw new UnexpectedResponseError(marathon, '/ping', status, String(status))
  }
  const plain = ping()
  const early = plain.catch((error: unknown) => {
    if (error instanceof UnexpectedResponseError) return false
    throw error
  })
  if (await Promise.race([early, pause(forwardedPingMs, false, { ref: false })])) return true
  return Promise.any([plain, ping({ 'x-marathon-via': `1.1 ${address}:${marathonPort}` })]).catch(() => plain)
}

/** Returns the host part of `leader`, or undefined if there is no leader. */
export const getLeaderHost = (leader: string | null): string | undefined => leader?.replace(/:\d+$/, '') || undefined

const affectedIdsSchema = z.array(z.string()).default([])
const deploymentSchema = z.object({
  id: z.string(),
  affectedApps: affectedIdsSchema,
  affectedPods: affectedIdsSchema,
  /** The deployment's start time, in ISO 8601. */
  version: z.string().optional(),
})
export type MarathonDeployment = z.output<typeof deploymentSchema>

export const listAffectedIds = ({ affectedApps, affectedPods }: MarathonDeployment): readonly string[] => [
  ...affectedApps,
  ...affectedPods,
]

export const fetchDeployments = (marathon: HttpService): Promise<MarathonDeployment[]> =>
  fetchServiceJson(marathon, '/v2/deployments', z.array(deploymentSchema))

const appSchema = z.object({
  id: z.string(),
  instances: z.number(),
  tasksRunning: z.number().default(0),
  tasksUnhealthy: z.number().default(0),
  labels: z.record(z.string(), z.string()).optional(),
  container: z.object({ docker: z.object({ image: z.string() }).optional() }).nullish(),
})
export interface MarathonAppStatus extends Omit<z.output<typeof appSchema>, 'container'> {
  readonly images: readonly string[]
  readonly isPod?: true
  /** Of a pod. */
  readonly containerCount?: number
}

/**
 * Returns all apps and pods. Marathon lists pods separately, but a pod never has the id of an app.
 * @throws UnexpectedResponseError
 */
export async function fetchAppStatuses(marathon: HttpService): Promise<readonly MarathonAppStatus[]> {
  const [appsReply, podStatuses] = await Promise.all([
    fetchLargeServiceJson(marathon, '/v2/apps?embed=apps.counts', z.object({ apps: z.array(appSchema) })),
    fetchPodStatuses(marathon),
  ])
  return [
    ...appsReply.apps.map(({ container, ...rest }) => ({ ...rest, images: [container?.docker?.image ?? []].flat() })),
    ...podStatuses.map(({ id: podId, desiredCount, runningCount, unhealthy, containerCount, containerImages }) => ({
      id: podId,
      instances: desiredCount,
      tasksRunning: runningCount,
      tasksUnhealthy: unhealthy,
      containerCount,
      images: containerImages,
      isPod: true as const,
    })),
  ]
}
