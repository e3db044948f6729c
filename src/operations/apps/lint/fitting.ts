// Finds the agents that could run an app if nothing else ran there.

import type { LocatedValue } from '../../../clients/marathon/located-value.ts'
import type { AgentOffers, AgentSize } from '../../../clients/mesos/agent-offers.ts'
import { allowing, type PlainConstraint } from './constraints.ts'
import { remembered } from './remembered.ts'
import { usableRoles } from './roles.ts'
import type { LiveCluster } from './rule.ts'
import type { Constraint, Workload } from './workload.ts'

export const amountNames = ['cpus', 'mem', 'disk', 'gpus'] as const satisfies readonly (keyof AgentSize)[]

interface Place {
  readonly agent: AgentOffers
  /** The agent's resources that the app may use, whether or not they are in use now. */
  readonly room: AgentSize
}

interface Wanted {
  readonly constraints: readonly PlainConstraint[]
  readonly roles: readonly string[]
}

const wantedBy = (workload: Workload, cluster: LiveCluster, constraints = workload.constraints): Wanted => ({
  constraints: constraints.map(({ field, operator, value }) => ({ field, operator, value })),
  roles: usableRoles(workload, cluster),
})

/** Returns the agents that satisfy the constraints, whatever their size. */
export const allowedPlaces = (workload: Workload, cluster: LiveCluster, constraints?: readonly Constraint[]) =>
  allowed(wantedBy(workload, cluster, constraints), cluster.agents)

/** Returns the agents that satisfy the constraints and are large enough for one instance. */
export const placesFor = (workload: Workload, cluster: LiveCluster) =>
  largeEnough({ ...wantedBy(workload, cluster), needs: neededBy(workload) }, cluster.agents)

/** Cache limits. A candidate takes 8 bytes in each list, plus about 100 bytes once per set of roles. */
const [mostPlaces, mostRooms] = [3_000_000, 300_000]

const largeEnough = remembered(mostPlaces, ({ needs, ...wanted }: Wanted & { readonly needs: AgentSize }, agents) =>
  allowed(wanted, agents).filter(({ room }) => hasRoom(room, needs)),
)

const allowed = remembered(mostPlaces, ({ constraints, roles }: Wanted, agents) => {
  const tests = constraints.map(constraint => allowing(constraint, agents))
  return offering(roles, agents).filter(({ agent }) => tests.every(allows => allows(agent)))
})

const offering = remembered(mostRooms, (roles: readonly string[], agents) =>
  agents.map((agent): Place => ({ agent, room: roomOn(agent, roles) })),
)

/** Marathon combines the resources of several roles (mesosphere/marathon ResourceMatcher.consumeResources). */
function roomOn({ resources }: AgentOffers, roles: readonly string[]): AgentSize {
  const room = { cpus: 0, mem: 0, disk: 0, gpus: 0 }
  for (const [role, size] of resources)
    if (roles.includes(role)) for (const name of amountNames) room[name] += size[name]
  return room
}

/** Returns every request for this resource in the definition. One instance needs their sum. */
export const neededParts = (
  { resources, persistentVolumes }: Workload,
  name: keyof AgentSize,
): readonly LocatedValue[] => [
  ...resources.map(each => each.at(name)),
  ...(name === 'disk' ? persistentVolumes.map(volume => volume.at('persistent', 'size')) : []),
]

export function neededBy(workload: Workload): AgentSize {
  const sum = (name: keyof AgentSize) => neededParts(workload, name).reduce((all, { number = 0 }) => all + number, 0)
  return { cpus: sum('cpus'), mem: sum('mem'), disk: sum('disk'), gpus: sum('gpus') }
}

/** Compares with a tolerance, because Mesos counts in thousandths (apache/mesos src/common/values.cpp). */
export const isEnough = (room: number, need: number): boolean => need < room + 0.0005

/** An agent that offers no CPU can run nothing, whatever the app needs. */
const hasRoom = (room: AgentSize, needs: AgentSize): boolean =>
  room.cpus > 0 && amountNames.every(name => isEnough(room[name], needs[name]))
