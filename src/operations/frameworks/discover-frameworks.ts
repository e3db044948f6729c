// Asks Mesos and ZooKeeper for all frameworks, what they left behind, and whether they still use it. Reads only.

import { OperationError } from '../../base/errors.ts'
import { fetchFrameworks, type MesosFramework } from '../../clients/mesos/frameworks.ts'
import { fetchReservations } from '../../clients/mesos/reservations.ts'
import { type ClusterContext, createNodeServiceHttpClient } from '../../cluster/context/cluster-context.ts'
import { normalizeServiceName } from '../../cluster/dcos/service-name.ts'
import { getMasterHealth } from '../../cluster/discovery/mesos/master-health.ts'
import { findLeadingMaster, getMesosLeaderClient } from '../../cluster/discovery/mesos/mesos-leader.ts'
import {
  assignOwners,
  findRoleUsers,
  type KnownFramework,
  listKnownFrameworks,
  type Reservation,
} from './reservation-owners.ts'
import { type FrameworkSummary, type ReservedOnAgent, sumByAgent, summarizeFrameworks } from './summarize-frameworks.ts'
import { type ServiceZnodeScan, scanServiceZnodes } from './znodes.ts'

export interface DiscoveredFrameworks {
  readonly frameworks: readonly FrameworkSummary[]
  readonly known: readonly KnownFramework[]
  readonly reservations: readonly Reservation[]
  /** The reservations that are listed under no framework. */
  readonly unowned: readonly ReservedOnAgent[]
  /** The number of agents that are not registered now, so their reservations are unknown. */
  readonly agentsAway: number
  readonly znodes: Pick<ServiceZnodeScan, 'unreadable' | 'lastZxid'>
}

/**
 * Returns all frameworks with their reservations and znodes.
 * @throws DcosctlError REFUSED if no Mesos master leads
 */
export async function discoverFrameworks(ctx: ClusterContext): Promise<DiscoveredFrameworks> {
  const mesosLeaderName = await findLeadingMaster(ctx)
  const mesosClient = createNodeServiceHttpClient(ctx, mesosLeaderName, 'mesos')
  const [mesosFrameworks, reserved, { unreachable: unreachableAgentCount }] = await Promise.all([
    fetchFrameworks(mesosClient),
    fetchReservations(mesosClient),
    getMasterHealth(ctx, mesosLeaderName),
  ])
  // Read them last: a scheduler stores a reservation's id before it reserves.
  const serviceZnodeScan = await scanServiceZnodes(ctx)
  const known = listKnownFrameworks(mesosFrameworks, serviceZnodeScan.idsByService)
  const reservations = assignOwners(reserved, known)
  return {
    frameworks: summarizeFrameworks(known, reservations, serviceZnodeScan.summaryByService),
    known,
    reservations,
    unowned: sumByAgent(reservations.filter(({ owner }) => owner === undefined)),
    agentsAway: reserved.awaitedAgentCount + unreachableAgentCount,
    znodes: serviceZnodeScan,
  }
}

interface FrameworkResources {
  /** The framework's normalized name (its service key). */
  readonly framework: string
  readonly roles: readonly string[]
  /** Set if the plan has chosen single reservations, so that others may use the roles. */
  readonly only?: readonly string[]
}

/**
 * Returns why the framework's resources must not be freed, or undefined if Mesos knows no reason. An inactive or
 * missing framework may still come back.
 */
function findUsageReason(
  { framework: serviceKey, roles, only }: FrameworkResources,
  frameworks: readonly MesosFramework[],
): string | undefined {
  const sameNameFrameworks = frameworks.filter(({ name }) => normalizeServiceName(name) === serviceKey)
  const connectedFramework = sameNameFrameworks.find(registration => registration.isConnected)
  if (connectedFramework) return `${connectedFramework.name} is connected to Mesos (${connectedFramework.id})`
  const taskCount = sameNameFrameworks.reduce((taskTotal, registration) => taskTotal + registration.tasks, 0)
  if (taskCount > 0) return `Mesos still has ${taskCount} of its tasks`
  for (const role of only ? [] : roles) {
    const users = findRoleUsers(role, listKnownFrameworks(frameworks, new Map()))
    const otherRoleUsers = users.map(({ key }) => key).filter(key => key !== serviceKey)
    if (otherRoleUsers.length > 0) return `the role ${role} is also used by ${otherRoleUsers.join(', ')}`
  }
  return undefined
}

/**
 * Checks that the framework and its roles are unused, and returns a client for the leading Mesos master.
 * @throws Error if the framework has come back
 */
export async function assertFrameworkNotInUse(ctx: ClusterContext, frameworkAndRoles: FrameworkResources) {
  const mesosClient = await getMesosLeaderClient(ctx)
  const stillInUseReason = findUsageReason(frameworkAndRoles, await fetchFrameworks(mesosClient))
  if (stillInUseReason !== undefined) throw new OperationError(`${stillInUseReason}. Nothing was freed in this step`)
  return mesosClient
}
