// Reads Marathon's launch queue: apps and pods whose next instance has not started yet.
import { z } from 'zod'
import { fetchLargeServiceJson, type HttpService } from '../http/service.ts'

const idSchema = z.object({ id: z.string() })
const queueSchema = z.object({
  queue: z.array(
    z.object({
      app: idSchema.optional(),
      pod: idSchema.optional(),
      since: z.string().optional(),
      processedOffersSummary: z
        .object({
          rejectSummaryLastOffers: z.array(z.object({ reason: z.string(), declined: z.number() })).default([]),
        })
        .optional(),
      delay: z.object({ overdue: z.boolean(), timeLeftSeconds: z.number().default(0) }),
    }),
  ),
})

export interface LaunchQueueEntry {
  readonly appId: string
  /** The time at which it was queued. Undefined before Marathon 1.5. */
  readonly since: Date | undefined
  /**
   * The reason for waiting. `for-offers`: no agent offers the resources. `after-failures`: instances exited too soon,
   * so the next launch is delayed.
   */
  readonly waits: 'for-offers' | 'after-failures'
  /** Why Marathon declined the offers that came closest, such as `InsufficientCpus`. */
  readonly offerDeclineReason?: string
  /** Why it declined the last offer of each agent. */
  readonly offerDeclineReasons: readonly string[]
}

/** Fetches `/v2/queue` (mesosphere/marathon docs/docs/rest-api). @throws UnexpectedResponseError */
export async function fetchLaunchQueue(marathon: HttpService): Promise<readonly LaunchQueueEntry[]> {
  const { queue: queueEntries } = await fetchLargeServiceJson(marathon, '/v2/queue', queueSchema)
  return queueEntries.flatMap(({ app, pod, since, delay, processedOffersSummary }) => {
    const appOrPod = app ?? pod
    if (!appOrPod) return []
    const waitReason = delay.overdue ? 'for-offers' : 'after-failures'
    const rejections = processedOffersSummary?.rejectSummaryLastOffers.filter(({ declined }) => declined > 0) ?? []
    const closestRejection = rejections.at(-1)
    return [
      {
        appId: appOrPod.id,
        since: since === undefined ? undefined : new Date(since),
        waits: waitReason,
        ...(closestRejection && { offerDeclineReason: closestRejection.reason }),
        offerDeclineReasons: rejections.map(({ reason }) => reason),
      },
    ]
  })
}
