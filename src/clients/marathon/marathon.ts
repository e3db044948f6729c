// Asks Marathon for its leader, apps and deployments. Read-only.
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

/** Checks that this Marathon instance answers, whether or not it is the leader. @throws if it does not */
export async function pingMarathon(marathon: HttpService): Promise<true> {
  const { status } = await marathon.request({ path: '/ping' })
  if (status !== 200) throw new UnexpectedResponseError(marathon, '/ping', status, String(status))
  return true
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
    ...podStatuses.map(({ id: podId, desiredCount, runningCount, unhealthy: unhealthyInstances, containerImages }) => ({
      id: podId,
      instances: desiredCount,
      tasksRunning: runningCount,
      tasksUnhealthy: unhealthyInstances,
      images: containerImages,
      isPod: true as const,
    })),
  ]
}
