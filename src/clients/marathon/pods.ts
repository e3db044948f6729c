// Reads how many instances of each pod run.
import { z } from 'zod'
import { type HttpService, parseJsonResponse } from '../http/service.ts'

const path = '/v2/pods/::status'

const podSchema = z.object({
  id: z.string(),
  /** The pod's status: STABLE, DEGRADED or TERMINAL. */
  status: z.string(),
  spec: z
    .looseObject({
      scaling: z.object({ instances: z.number().default(1) }).optional(),
      containers: z.array(z.looseObject({ image: z.object({ id: z.string() }).optional() })).default([]),
    })
    .default({ containers: [] }),
  instances: z.array(z.object({ status: z.string() })).default([]),
})

export interface MarathonPodStatus {
  readonly id: string
  readonly status: string
  /** The desired number of instances. */
  readonly desiredCount: number
  readonly runningCount: number
  /** The number of running instances that are unhealthy. */
  readonly unhealthy: number
  readonly containerCount: number
  readonly containerImages: readonly string[]
  readonly definition: object
}

/**
 * Returns the status of all pods, or an empty list for Marathon before 1.4, which has none.
 * @throws UnexpectedResponseError
 */
export async function fetchPodStatuses(marathon: HttpService): Promise<readonly MarathonPodStatus[]> {
  const response = await marathon.request({ path, isLarge: true })
  if (response.status === 404) return []
  return parseJsonResponse(marathon, path, response, z.array(podSchema)).map(({ id, status, spec, instances }) => {
    const countOf = (instanceStatus: string) => instances.filter(instance => instance.status === instanceStatus).length
    // A running instance is STABLE unless a container is unhealthy (mesosphere/marathon PodStatusConversion.scala).
    const unhealthyCount = countOf('DEGRADED')
    return {
      id,
      status,
      desiredCount: spec.scaling?.instances ?? 1,
      runningCount: countOf('STABLE') + unhealthyCount,
      unhealthy: unhealthyCount,
      containerCount: spec.containers.length,
      containerImages: spec.containers.flatMap(({ image }) => image?.id ?? []),
      definition: spec,
    }
  })
}
