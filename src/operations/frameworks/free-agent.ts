// Frees what a removed framework reserved on one agent: first its volumes, then the rest.

import { Failed } from '../../base/errors.ts'
import type { Service } from '../../clients/http/service.ts'
import { destroyVolumes, unreserve } from '../../clients/mesos/free-resources.ts'
import { type Resource, reservationsOf, volumeOf } from '../../clients/mesos/reservations.ts'
import type { Does } from '../../cluster/context/does.ts'
import type { World } from '../../cluster/context/world.ts'
import { leadingMesos } from '../../cluster/discovery/mesos-leader.ts'
import type { Look } from '../../engine/ports.ts'
import type { ActionOf } from '../../plan/actions.ts'
import { assertNotInUse } from './in-use.ts'

type DestroyVolumes = ActionOf<'destroy-volumes'>
type Freeing = DestroyVolumes | ActionOf<'unreserve'>

export const destroyVolumesStep: Does<'destroy-volumes'> = {
  look: (action, world) => look(world, action, isPlanned(action)),
  async perform(action, world) {
    await free(world, action, isPlanned(action), destroyVolumes)
    return `destroyed: ${action.volumes.map(({ id }) => id).join(', ')}`
  },
}

export const unreserveStep: Does<'unreserve'> = {
  look: (action, world) => look(world, action, () => true),
  async perform(action, world) {
    await free(world, action, () => true, unreserve)
    return `nothing is reserved for ${action.roles.join(', ')}`
  },
}

type Wanted = (resource: Resource) => boolean

const isPlanned =
  ({ volumes }: DestroyVolumes): Wanted =>
  resource =>
    volumes.some(({ id }) => id === volumeOf(resource))

async function look(world: World, action: Freeing, wanted: Wanted): Promise<Look> {
  const held = await heldOn(await leadingMesos(world), action, wanted)
  if (held) return held.length > 0 ? 'absent' : 'in-place'
  return { unclear: `the agent ${action.agent} is not registered, so dcosctl can't tell what is reserved there` }
}

type Free = (master: Service, agent: string, resources: readonly Resource[]) => Promise<void>

async function free(world: World, action: Freeing, wanted: Wanted, how: Free): Promise<void> {
  const mesos = await assertNotInUse(world, action)
  const held = await heldOn(mesos, action, wanted)
  if (!held) throw new Failed(`the agent ${action.agent} is not registered`)
  if (held.length > 0) await how(mesos, action.agent, held)
  // Verify right away: Mesos updates its own list before it responds.
  const left = await heldOn(mesos, action, wanted)
  if (left?.length !== 0) throw new Failed(`Mesos accepted the request, but still lists ${left?.length ?? 'no agent'}`)
}

/** Returns the matching resources that Mesos lists now; undefined if the agent is not registered. */
async function heldOn(mesos: Service, { agent, roles }: Freeing, wanted: Wanted) {
  const { agents } = await reservationsOf(mesos)
  const found = agents.find(({ id }) => id === agent)
  return found?.reserved
    .filter(({ role, resource }) => roles.includes(role) && wanted(resource))
    .map(({ resource }) => resource)
}
