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
  /** What the agent has for the app, used or not. */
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

/** Agents that satisfy the constraints, whatever their size. */
export const allowedPlaces = (workload: Workload, cluster: LiveCluster, constraints?: readonly Constraint[]) =>
  allowed(wantedBy(workload, cluster, constraints), cluster.agents)

/** Those that are also large enough for an instance. */
export const placesFor = (workload: Workload, cluster: LiveCluster) =>
  largeEnough({ ...wantedBy(workload, cluster), needs: neededBy(workload) }, cluster.agents)

/** A place takes 8 bytes in each list, and about 100 where it is made, once for each set of roles. */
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

/** Marathon puts resources of several roles together (mesosphere/marathon ResourceMatcher.consumeResources). */
function roomOn({ resources }: AgentOffers, roles: readonly string[]): AgentSize {
  const room = { cpus: 0, mem: 0, disk: 0, gpus: 0 }
  for (const [role, size] of resources)
    if (roles.includes(role)) for (const name of amountNames) room[name] += size[name]
  return room
}

/** Each instance needs the sum. */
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

/** Mesos counts in thousandths (apache/mesos src/common/values.cpp). */
export const isEnough = (room: number, need: number): boolean => need < room + 0.0005

/** What offers no processor runs nothing, whatever the app needs. */
const hasRoom = (room: AgentSize, needs: AgentSize): boolean =>
  room.cpus > 0 && amountNames.every(name => isEnough(room[name], needs[name]))
