// Counts the instances that earlier drains have taken from an app, so that two runs can't take what one may not.

import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import type { Instance, Service } from '../../plan/facts/services.ts'
import type { NodeName } from '../../plan/types.ts'
import { fetchRoom } from './find-room.ts'

/** Marathon takes any number of instances. No agent has room for more than this of one app. */
const maxInstancesPerAgent = 1000

/** Returns stand-ins for instances that run nowhere, to ask where they would fit. */
export const listUnplacedInstances = (count: number): readonly Instance[] =>
  Array.from({ length: count }, () => ({ names: [], taskId: '', node: '', mayServe: false, hasVolume: false }))

/**
 * Only a `minimumHealthCapacity` below 1 says how many instances an app needs. Any other app may be one that runs on
 * every agent, and one drained agent would then block all work on the others.
 */
const mayBeDisplaced = ({ kind, holds, isIgnored, minimumHealthCapacity, wantedCount, instances }: Service): boolean =>
  kind !== 'framework' && !holds && !isIgnored && minimumHealthCapacity < 1 && instances.length < wantedCount

/** Returns the services, with a `displacedCount` where instances would have a place if these agents took tasks. */
export async function addDisplacedCounts(
  ctx: ClusterContext,
  services: ReadonlyMap<string, Service>,
  drainedNodes: ReadonlySet<NodeName>,
): Promise<ReadonlyMap<string, Service>> {
  const short = drainedNodes.size > 0 ? [...services].filter(([, service]) => mayBeDisplaced(service)) : []
  if (short.length === 0) return services

  const findShortages = await fetchRoom(ctx)
  const counted = new Map(services)
  for (const [key, service] of short) {
    const waitingCount = Math.min(
      service.wantedCount - service.instances.length,
      maxInstancesPerAgent * drainedNodes.size,
    )
    const requests = [{ service, instances: listUnplacedInstances(waitingCount) }]
    const countPlaceless = (reopened: readonly NodeName[]) =>
      findShortages(requests, [], reopened).get(service)?.count ?? 0
    const displacedCount = countPlaceless([]) - countPlaceless([...drainedNodes])
    if (displacedCount > 0) counted.set(key, { ...service, displacedCount })
  }
  return counted
}
