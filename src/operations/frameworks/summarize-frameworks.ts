// Combines each framework's state, reservations and znodes from Mesos and ZooKeeper.

import type { MesosFramework } from '../../clients/mesos/frameworks.ts'
import { getPersistentVolumeId } from '../../clients/mesos/reservations.ts'
import { findRoleUsers, type KnownFramework, type Reservation } from './reservation-owners.ts'
import type { ServiceZnodeSummary } from './znodes.ts'

interface Volume {
  readonly id: string
  readonly role: string
  readonly mib: number
}

/** The resources that are reserved for a framework on one agent. */
export interface ReservedOnAgent {
  readonly agent: string
  readonly hostname: string
  readonly roles: readonly string[]
  readonly cpus: number
  readonly mem: number
  /** The reserved disk space in MiB, including volumes. */
  readonly disk: number
  readonly volumes: readonly Volume[]
}

export interface FrameworkSummary {
  /** The name in Mesos, or else the name derived from its znodes or its role. */
  readonly name: string
  /** The normalized name, which is the same for all spellings of the name. */
  readonly key: string
  /**
   * The framework's state in Mesos. `unknown` means that Mesos doesn't list it, and can't say whether it was removed.
   */
  readonly state: MesosFramework['state'] | 'unknown'
  readonly isConnected: boolean
  readonly removedAt: string | null
  readonly tasks: number
  readonly reservations: readonly ReservedOnAgent[]
  /** Other frameworks that use a role of its reservations. */
  readonly sharedBy: readonly string[]
  readonly znodes: ServiceZnodeSummary | null
}

const stateOrder = ['registered', 'inactive', 'removed'] as const

/** Returns one summary per framework, sorted by name. */
export function summarizeFrameworks(
  known: readonly KnownFramework[],
  reservations: readonly Reservation[],
  znodesByKey: ReadonlyMap<string, ServiceZnodeSummary>,
): readonly FrameworkSummary[] {
  const inMesos = new Map(
    known.flatMap(({ key, registrations }) => (registrations.length > 0 ? [[key, registrations]] : [])),
  )
  const reservedByKey = Map.groupBy(reservations, ({ owner }) => owner)
  const keys = new Set([...inMesos.keys(), ...reservedByKey.keys(), ...znodesByKey.keys()])
  return [...keys]
    .filter(key => key !== undefined)
    .sort()
    .map(key => {
      const sameKeyFrameworks = (inMesos.get(key) ?? []).toSorted(
        (a, b) => stateOrder.indexOf(a.state) - stateOrder.indexOf(b.state),
      )
      const [mostActiveFramework] = sameKeyFrameworks
      const reserved = reservedByKey.get(key) ?? []
      return {
        name: mostActiveFramework?.name ?? key,
        key,
        state: mostActiveFramework?.state ?? 'unknown',
        removedAt: mostActiveFramework?.removedAt ?? null,
        isConnected: sameKeyFrameworks.some(({ isConnected }) => isConnected),
        tasks: sameKeyFrameworks.reduce((taskTotal, { tasks }) => taskTotal + tasks, 0),
        reservations: sumByAgent(reserved),
        sharedBy: findOtherUsers(key, reserved, known),
        znodes: znodesByKey.get(key) ?? null,
      }
    })
}

/** Returns the keys of the other frameworks that use a role of these reservations. */
export function findOtherUsers(
  key: string,
  reserved: readonly Reservation[],
  known: readonly KnownFramework[],
): readonly string[] {
  const users = [...new Set(reserved.map(({ role }) => role))].flatMap(role => findRoleUsers(role, known))
  return [...new Set(users.map(user => user.key))].filter(user => user !== key).sort()
}

export const sumByAgent = (reserved: readonly Reservation[]): readonly ReservedOnAgent[] =>
  [...Map.groupBy(reserved, ({ agent }) => agent).values()].map(sumReservations)

function sumReservations(resources: readonly Reservation[]): ReservedOnAgent {
  const sumResourceByName = (name: string) =>
    resources.reduce((total, { resource }) => total + (resource.name === name ? (resource.scalar?.value ?? 0) : 0), 0)
  const [{ agent: agentId, hostname } = { agent: '', hostname: '' }] = resources
  return {
    agent: agentId,
    hostname,
    roles: [...new Set(resources.map(({ role }) => role))].sort(),
    cpus: sumResourceByName('cpus'),
    mem: sumResourceByName('mem'),
    disk: sumResourceByName('disk'),
    volumes: resources.flatMap(({ role, resource }) => {
      const volumeId = getPersistentVolumeId(resource)
      return volumeId === undefined ? [] : [{ id: volumeId, role, mib: resource.scalar?.value ?? 0 }]
    }),
  }
}
