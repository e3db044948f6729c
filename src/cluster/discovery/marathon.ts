// Asks the Marathon of each master, and finds the one that leads.

import { suggest } from '../../base/text/suggestion.ts'
import { fetchMarathonInfo, getLeaderHost, pingMarathon } from '../../clients/marathon/marathon.ts'
import type { NodeName } from '../../plan/types.ts'
import { type ClusterContext, createNodeServiceHttpClient, type NodeQueryContext } from '../context/cluster-context.ts'
import { buildNodeLogsCommand } from '../dcos/units.ts'
import { findLeader } from './find-leader.ts'
import { sharePendingRequest } from './request-cache.ts'

/** Pings this master's own Marathon: unlike other requests, a ping is not forwarded to the leader. */
export const pingMarathonOnNode = sharePendingRequest((ctx: NodeQueryContext, node: NodeName) =>
  pingMarathon(createNodeServiceHttpClient(ctx, node, 'marathon')),
)

export const fetchMarathonInfoFromNode = sharePendingRequest((ctx: NodeQueryContext, node: NodeName) =>
  fetchMarathonInfo(createNodeServiceHttpClient(ctx, node, 'marathon')),
)

/**
 * Returns the leading Marathon's node, HTTP client and info.
 * @throws DcosctlError REFUSED if no instance leads
 */
export const findMarathonLeader = (ctx: ClusterContext) =>
  findLeader(ctx, {
    async queryNode(node) {
      const marathon = createNodeServiceHttpClient(ctx, node, 'marathon')
      return { node, marathon, info: await fetchMarathonInfoFromNode(ctx, node) }
    },
    // Compare addresses, because standbys proxy requests to the leader and so give the same answer (mesosphere/marathon
    // LeaderProxyFilter).
    isLeader: ({ node, info }) => getLeaderHost(info.leader) === ctx.nodes.get(node)?.address,
    label: 'Marathon',
    suggestion: suggest`see why:  ${buildNodeLogsCommand('marathon')}`,
  })
