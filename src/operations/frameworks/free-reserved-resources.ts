// Frees what a removed framework reserved on one agent: first its volumes, then the rest.

import { OperationError } from '../../base/errors.ts'
import type { HttpService } from '../../clients/http/service.ts'
import { destroyVolumes, unreserveResources } from '../../clients/mesos/operator-call.ts'
import {
  fetchReservations,
  getPersistentVolumeId,
  getReservationKey,
  type MesosResource,
} from '../../clients/mesos/reservations.ts'
import type { ActionHandler, ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getMesosLeaderClient } from '../../cluster/discovery/mesos/mesos-leader.ts'
import type { StepProbeResult } from '../../engine/ports.ts'
import type { ActionOf } from '../../plan/actions.ts'
import { assertFrameworkNotInUse } from './discover-frameworks.ts'

type DestroyVolumes = ActionOf<'destroy-volumes'>
type FreeAction = DestroyVolumes | ActionOf<'unreserve'>

export const destroyVolumesHandler: ActionHandler<'destroy-volumes'> = {
  probe: (action, ctx) => probeReserved(ctx, action, isPlanned(action)),
  async perform(action, ctx) {
    await free(ctx, action, isPlanned(action), destroyVolumes)
    return `destroyed: ${action.volumes.map(({ id }) => id).join(', ')}`
  },
}

export const unreserveHandler: ActionHandler<'unreserve'> = {
  probe: (action, ctx) => probeReserved(ctx, action, () => true),
  async perform(action, ctx) {
    await free(ctx, action, () => true, unreserveResources)
    return action.only ? 'its reservations are freed' : `nothing is reserved for ${action.roles.join(', ')}`
  },
}

type ResourceFilter = (resource: MesosResource) => boolean

const isPlanned =
  ({ volumes }: DestroyVolumes): ResourceFilter =>
  resource =>
    volumes.some(({ id }) => id === getPersistentVolumeId(resource))

async function probeReserved(
  ctx: ClusterContext,
  action: FreeAction,
  isResourceToFree: ResourceFilter,
): Promise<StepProbeResult> {
  const reservedResources = await listReserved(await getMesosLeaderClient(ctx), action, isResourceToFree)
  if (reservedResources) return reservedResources.length > 0 ? 'absent' : 'in-place'
  return { unclear: `the agent ${action.agent} is not registered, so dcosctl can't tell what is reserved there` }
}

type Free = (mesosClient: HttpService, agentId: string, resources: readonly MesosResource[]) => Promise<void>

async function free(ctx: ClusterContext, action: FreeAction, isTargeted: ResourceFilter, release: Free): Promise<void> {
  const mesosClient = await assertFrameworkNotInUse(ctx, action)
  const reservedResources = await listReserved(mesosClient, action, isTargeted)
  if (!reservedResources) throw new OperationError(`the agent ${action.agent} is not registered`)
  if (reservedResources.length > 0) await release(mesosClient, action.agent, reservedResources)
  // Verify right away: Mesos updates its own list before it responds.
  const stillReserved = await listReserved(mesosClient, action, isTargeted)
  if (stillReserved?.length !== 0)
    throw new OperationError(`Mesos accepted the request, but still lists ${stillReserved?.length ?? 'no agent'}`)
}

/** Returns the matching resources that Mesos lists now; undefined if the agent is not registered. */
async function listReserved(
  mesosClient: HttpService,
  { agent, roles, only }: FreeAction,
  isResourceToFree: ResourceFilter,
) {
  const { agents } = await fetchReservations(mesosClient)
  const agentReservations = agents.find(({ id }) => id === agent)
  return agentReservations?.resources
    .filter(({ role, resource }) => roles.includes(role) && isResourceToFree(resource))
    .filter(reserved => only?.includes(getReservationKey(reserved)) ?? true)
    .map(({ resource }) => resource)
}
