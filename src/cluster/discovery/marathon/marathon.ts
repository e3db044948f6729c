// Asks the Marathon of each master, and finds the one that leads.

import { suggest } from '../../../base/text/suggestion.ts'
import { fetchMarathonInfo, getLeaderHost, pingMarathon } from '../../../clients/marathon/marathon.ts'
import type { NodeName } from '../../../plan/types.ts'
import {
  type ClusterContext,
  createNodeServiceHttpClient,
  type NodeQueryContext,
} from '../../context/cluster-context.ts'
import { buildNodeLogsCommand } from '../../dcos/units.ts'
import { findLeader } from '../find-leader.ts'
import { sharePendingRequest } from '../request-cache.ts'

/** Pings this master's own Marathon. A standby passes even if its leader hangs, or if there is none. */
export const pingMarathonOnNode = sharePendingRequest(async (ctx: NodeQueryContext, masterName: NodeName) => {
  const { address } = await ctx.hosts.host(masterName)
  return pingMarathon(createNodeServiceHttpClient(ctx, masterName, 'marathon'), address)
})

export const fetchMarathonInfoFromNode = sharePendingRequest((ctx: NodeQueryContext, masterName: NodeName) =>
  fetchMarathonInfo(createNodeServiceHttpClient(ctx, masterName, 'marathon')),
)

/**
 * Returns the leading Marathon's node, HTTP client and info.
 * @throws DcosctlError REFUSED if no instance leads
 */
export const findMarathonLeader = (ctx: ClusterContext) =>
  findLeader(ctx, {
    async queryNode(masterName) {
      const marathonHttpClient = createNodeServiceHttpClient(ctx, masterName, 'marathon')
      return { node: masterName, marathon: marathonHttpClient, info: await fetchMarathonInfoFromNode(ctx, masterName) }
    },
    // Compare addresses, because standbys proxy requests to the leader and so give the same answer (mesosphere/marathon
    // LeaderProxyFilter).
    isLeader: ({ node, info }) => getLeaderHost(info.leader) === ctx.nodes.get(node)?.address,
    label: 'Marathon',
    suggestion: suggest`see why:  ${buildNodeLogsCommand('marathon')}`,
  })
