// Finds the leading Marathon.

import { fetchMarathonInfo, getLeaderHost } from '../../clients/marathon/marathon.ts'
import { type ClusterContext, createNodeServiceHttpClient } from '../context/cluster-context.ts'
import { buildNodeLogsCommand } from '../dcos/units.ts'
import { findLeader } from './find-leader.ts'

/**
 * Returns the leading Marathon's node, HTTP client and info.
 * @throws DcosctlError REFUSED if no instance leads
 */
export const findMarathonLeader = (ctx: ClusterContext) =>
  findLeader(ctx, {
    async ask(node) {
      const marathon = createNodeServiceHttpClient(ctx, node, 'marathon')
      return { node, marathon, info: await fetchMarathonInfo(marathon) }
    },
    // Compare addresses, because standbys proxy requests to the leader and so give the same answer (mesosphere/marathon
    // LeaderProxyFilter).
    leads: ({ node, info }) => getLeaderHost(info.leader) === ctx.nodes.get(node)?.address,
    who: 'Marathon',
    next: `see why:  ${buildNodeLogsCommand('marathon')}`,
  })
