// Decides which framework each reservation belongs to. Pure.
// The DC/OS SDK labels a reservation with `resource_id`, and since 0.57.3 also with `framework_id`. Marathon labels it with
// `marathon_framework_id`. Since DC/OS 2.0, Marathon and all services in a top-level group share the group's role.

import type { MesosFramework } from '../../clients/mesos/frameworks.ts'
import {
  type ClusterReservations,
  getPersistentVolumeId,
  getReservationLabel,
  type ReservedResource,
} from '../../clients/mesos/reservations.ts'
import type { SdkServiceIds } from '../../cluster/dcos/scheduler-znodes.ts'
import { getServiceNameFromRole, normalizeServiceName } from '../../cluster/dcos/service-name.ts'

export interface Reservation extends ReservedResource {
  readonly agent: string
  readonly hostname: string
  readonly frameworkId: string | undefined
  readonly resourceId: string | undefined
  /** The key of the framework that it is listed under. */
  readonly owner: string | undefined
  /** True if only the role says who the owner is, and others may have used that role too. */
  readonly isOwnerInferred?: boolean
  /** The keys of all known frameworks that may have made it, including the owner. */
  readonly candidates: readonly string[]
}

/** What Mesos and ZooKeeper know about one framework, over all its registrations. */
export interface KnownFramework {
  readonly key: string
  readonly ids: ReadonlySet<string>
  readonly resourceIds: ReadonlySet<string>
  readonly roles: ReadonlySet<string>
  readonly registrations: readonly MesosFramework[]
}

export function listKnownFrameworks(
  frameworks: readonly MesosFramework[],
  idsByService: ReadonlyMap<string, readonly SdkServiceIds[]>,
): readonly KnownFramework[] {
  const registrationsByKey = Map.groupBy(frameworks, ({ name }) => normalizeServiceName(name))
  return [...new Set([...registrationsByKey.keys(), ...idsByService.keys()])].sort().map(key => {
    const registrations = registrationsByKey.get(key) ?? []
    const stored = idsByService.get(key) ?? []
    return {
      key,
      registrations,
      ids: new Set([...registrations.map(({ id }) => id), ...stored.flatMap(({ frameworkId }) => frameworkId || [])]),
      resourceIds: new Set(stored.flatMap(({ resourceId }) => resourceId || [])),
      roles: new Set([...registrations.flatMap(({ roles }) => roles), ...stored.flatMap(({ role }) => role || [])]),
    }
  })
}

const isRoleOfGroup = (role: string, key: string): boolean => key.startsWith(`${role.split('/').at(-1)}__`)

/** Includes removed frameworks, and services with unknown roles that have the role's name or are in its group. */
export const findRoleUsers = (role: string, known: readonly KnownFramework[]): readonly KnownFramework[] =>
  known.filter(({ key, roles }) => (roles.size > 0 ? roles.has(role) : key === role || isRoleOfGroup(role, key)))

export const assignOwners = (
  { agents }: ClusterReservations,
  known: readonly KnownFramework[],
): readonly Reservation[] =>
  agents.flatMap(({ id: agent, hostname, resources }) =>
    resources.map(({ role, resource }) => {
      const getLabel = (name: string) => getReservationLabel(resource, name)
      const frameworkId = getLabel('framework_id') ?? getLabel('marathon_framework_id')
      const labels = { role, frameworkId, resourceId: getLabel('resource_id') }
      const hasVolume = getPersistentVolumeId(resource) !== undefined
      const ownership = findByLabel(labels, known) ?? findByRole(labels, known, hasVolume)
      return { ...labels, resource, agent, hostname, ...ownership }
    }),
  )

type Labels = Pick<Reservation, 'role' | 'frameworkId' | 'resourceId'>
type Ownership = Pick<Reservation, 'owner' | 'isOwnerInferred' | 'candidates'>

function findByLabel(
  { frameworkId = '', resourceId = '' }: Labels,
  known: readonly KnownFramework[],
): Ownership | undefined {
  const claimants = known.filter(({ ids, resourceIds }) => ids.has(frameworkId) || resourceIds.has(resourceId))
  // A copy of a service's znodes has the same ids, but Mesos does not know its name.
  const registered = claimants.filter(({ registrations }) => registrations.length > 0)
  const candidates = (registered.length > 0 ? registered : claimants).map(({ key }) => key)
  return candidates.length > 0 ? { owner: candidates.length === 1 ? candidates[0] : undefined, candidates } : undefined
}

function findByRole(
  { role, frameworkId, resourceId }: Labels,
  known: readonly KnownFramework[],
  hasVolume: boolean,
): Ownership {
  // A label with an unknown id rules out each framework whose id is known.
  const mayHaveMade = ({ ids }: KnownFramework) => frameworkId === undefined || ids.size === 0
  const users = findRoleUsers(role, known).filter(mayHaveMade)
  const candidates = users.map(({ key }) => key)
  // Any framework can register with a service's role, so the service that the role is named after comes first.
  const service = getServiceNameFromRole(role)
  if (service !== undefined && (users.length === 0 || known.some(({ key }) => key === service))) {
    // The id may be that of an earlier installation. That guess is not enough to delete data.
    const isInDoubt = hasVolume && known.some(framework => framework.key === service && !mayHaveMade(framework))
    return {
      owner: isInDoubt ? undefined : service,
      candidates: [...new Set([service, ...candidates])],
      isOwnerInferred: frameworkId !== undefined,
    }
  }
  const [onlyUser] = users.length === 1 ? users : []
  // A group's role may have had other services. And an SDK service knows the ids of its own reservations.
  const isOwner =
    onlyUser !== undefined &&
    !isRoleOfGroup(role, onlyUser.key) &&
    !(
      resourceId !== undefined &&
      (onlyUser.resourceIds.size > 0 || onlyUser.registrations.some(({ isConnected }) => isConnected))
    )
  return isOwner ? { owner: onlyUser.key, isOwnerInferred: true, candidates } : { owner: undefined, candidates }
}
