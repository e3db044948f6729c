// Asks Mesos and ZooKeeper for all frameworks and what they left behind. Reads only.
import { fetchFrameworks } from '../../clients/mesos/frameworks.ts'
import { fetchReservations } from '../../clients/mesos/reservations.ts'
import { type ClusterContext, createNodeServiceHttpClient } from '../../cluster/context/cluster-context.ts'
import { getMasterHealth } from '../../cluster/discovery/master-health.ts'
import { findLeadingMaster } from '../../cluster/discovery/mesos-leader.ts'
import { type FrameworkSummary, summarizeFrameworks } from './summarize-frameworks.ts'
import { type ServiceZnodeScan, scanServiceZnodes } from './znodes.ts'

export interface DiscoveredFrameworks {
  readonly frameworks: readonly FrameworkSummary[]
  /** The number of agents that are not registered now, so their reservations are unknown. */
  readonly agentsAway: number
  readonly znodes: Pick<ServiceZnodeScan, 'unreadable' | 'upTo'>
}

/**
 * Returns all frameworks with their reservations and znodes.
 * @throws DcosctlError REFUSED if no Mesos master leads
 */
export async function discoverFrameworks(ctx: ClusterContext): Promise<DiscoveredFrameworks> {
  const leader = await findLeadingMaster(ctx)
  const mesos = createNodeServiceHttpClient(ctx, leader, 'mesos')
  const [frameworks, reservations, { unreachable }, znodes] = await Promise.all([
    fetchFrameworks(mesos),
    fetchReservations(mesos),
    getMasterHealth(ctx, leader),
    scanServiceZnodes(ctx),
  ])
  return {
    frameworks: summarizeFrameworks(frameworks, reservations, znodes.services),
    agentsAway: reservations.awaited + unreachable,
    znodes,
  }
}
