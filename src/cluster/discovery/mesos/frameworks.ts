// Finds out which frameworks Mesos has, and which of them is the leading Marathon.
import {
  type FrameworkConnection,
  fetchStateSummary,
  type StateSummary,
} from '../../../clients/mesos/cluster-summary.ts'
import type { NodeName } from '../../../plan/types.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { findMarathonLeader } from '../marathon/marathon.ts'
import { createCachedRequest } from '../request-cache.ts'
import { findLeadingMaster } from './mesos-leader.ts'

export interface RegisteredFrameworks {
  readonly marathonLeader: NodeName
  /** Undefined if Mesos does not know the framework id that Marathon has. */
  readonly marathon: FrameworkConnection | undefined
  readonly otherFrameworks: readonly FrameworkConnection[]
}

const getStateSummary = createCachedRequest(fetchStateSummary, 1000)

/** @throws DcosctlError REFUSED if Mesos has no leader */
export const fetchSummaryFromLeader = async (ctx: ClusterContext): Promise<StateSummary> =>
  getStateSummary(ctx, await findLeadingMaster(ctx))

/** @throws DcosctlError REFUSED if Mesos or Marathon has no leader */
export async function findRegisteredFrameworks(ctx: ClusterContext): Promise<RegisteredFrameworks> {
  const [{ node: leader, info: marathonInfo }, frameworks] = await Promise.all([
    findMarathonLeader(ctx),
    fetchSummaryFromLeader(ctx).then(summary => summary.listFrameworks()),
  ])
  const marathon = frameworks.find(({ id }) => id === marathonInfo.frameworkId)
  return { marathonLeader: leader, marathon, otherFrameworks: frameworks.filter(framework => framework !== marathon) }
}

/** Returns why Marathon can't launch tasks, or undefined if it can. */
export const describeDisconnectedMarathon = ({ marathonLeader, marathon }: RegisteredFrameworks): string | undefined =>
  marathon?.canLaunchTasks
    ? undefined
    : `Marathon on ${marathonLeader} is not ${marathon ? 'connected to' : 'registered with'} Mesos, so no task is started or replaced`
