// Counts the instances that Marathon has not started yet, and that a lower count would end last.
import { z } from 'zod'
import { fetchLargeServiceJson, type HttpService } from '../http/service.ts'

const idSchema = z.object({ id: z.string() })
const queueSchema = z.object({
  queue: z.array(z.object({ app: idSchema.optional(), pod: idSchema.optional(), count: z.number().default(0) })),
})

/** Returns the counts by the id of their app or pod. @throws UnexpectedResponseError */
export async function fetchWaitingCounts(marathon: HttpService): Promise<ReadonlyMap<string, number>> {
  const { queue } = await fetchLargeServiceJson(marathon, '/v2/queue', queueSchema)
  const countsById = new Map<string, number>()
  // An app has an entry for each role (mesosphere/marathon LaunchStats.scala).
  for (const { app, pod, count } of queue) {
    const id = app?.id ?? pod?.id
    if (id !== undefined && count > 0) countsById.set(id, count + (countsById.get(id) ?? 0))
  }
  return countsById
}

/**
 * True if a lower count ends running instances before those that wait (mesosphere/marathon ScalingProposition.scala).
 * Before 1.8, the queue holds only a number, which a lower count reduces.
 */
export const endsRunningInstancesFirst = (marathonVersion: string): boolean => !/^v?1\.[0-7]\./.test(marathonVersion)
