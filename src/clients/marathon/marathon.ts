// Asks Marathon for its leader, apps and deployments. Read-only.
import { z } from 'zod'
import { askBigJson, askJson, type Service, UnexpectedAnswer } from '../http/service.ts'
import { pods } from './pods.ts'

export const marathonPort = 8080

const info = z.object({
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

export async function marathonInfo(marathon: Service): Promise<MarathonInfo> {
  const seen = await askJson(marathon, '/v2/info', info)
  const { version } = seen
  return { version, leader: seen.leader ?? null, frameworkId: seen.frameworkId ?? null }
}

/** Checks that this Marathon instance answers, whether or not it is the leader. @throws if it does not */
export async function marathonRuns(marathon: Service): Promise<true> {
  const { status } = await marathon.ask({ path: '/ping' })
  if (status !== 200) throw new UnexpectedAnswer(marathon, '/ping', status, String(status))
  return true
}

/** Returns the host part of `leader`, or undefined if there is no leader. */
export const addressOf = (leader: string | null): string | undefined => leader?.replace(/:\d+$/, '') || undefined

const affected = z.array(z.string()).default([])
const deployment = z.object({
  id: z.string(),
  affectedApps: affected,
  affectedPods: affected,
  /** The deployment's start time, in ISO 8601. */
  version: z.string().optional(),
})
export type Deployment = z.output<typeof deployment>

export const deployments = (marathon: Service): Promise<Deployment[]> =>
  askJson(marathon, '/v2/deployments', z.array(deployment))

const app = z.object({
  id: z.string(),
  instances: z.number(),
  tasksRunning: z.number().default(0),
  tasksUnhealthy: z.number().default(0),
  labels: z.record(z.string(), z.string()).optional(),
  container: z.object({ docker: z.object({ image: z.string() }).optional() }).nullish(),
})
export interface App extends Omit<z.output<typeof app>, 'container'> {
  readonly images: readonly string[]
  readonly isPod?: true
}

/**
 * Returns all apps and pods. Marathon lists pods separately, but a pod never has the id of an app.
 * @throws UnexpectedAnswer
 */
export async function apps(marathon: Service): Promise<readonly App[]> {
  const [found, ofPods] = await Promise.all([
    askBigJson(marathon, '/v2/apps?embed=apps.counts', z.object({ apps: z.array(app) })),
    pods(marathon),
  ])
  return [
    ...found.apps.map(({ container, ...rest }) => ({ ...rest, images: [container?.docker?.image ?? []].flat() })),
    ...ofPods.map(({ id, instances, running, unhealthy, images }) => ({
      id,
      instances,
      tasksRunning: running,
      tasksUnhealthy: unhealthy,
      images,
      isPod: true as const,
    })),
  ]
}
