// Reads a master's metrics.
import { fetchMasterLeadershipAndRecovery } from '../../../clients/mesos/master.ts'
import type { NodeName } from '../../../plan/types.ts'
import { oncePerContext } from '../../context/cache.ts'
import { createNodeServiceHttpClient } from '../../context/cluster-context.ts'
import { createNodeCache, shareInSurvey } from '../request-cache.ts'

const getLeadingByNode = oncePerContext(() => new Map<NodeName, boolean>())

/**
 * Returns a Mesos master's health from its metrics. Mesos serves `/metrics/snapshot` only twice a second (libprocess,
 * metrics.cpp). So callers share one answer, and the leader, which a rollout asks after each step, is asked another way.
 */
export const getMasterHealth = shareInSurvey(
  createNodeCache(async (ctx, node) => {
    const leadingByNode = getLeadingByNode(ctx)
    const master = createNodeServiceHttpClient(ctx, node, 'mesos')
    const health = await fetchMasterLeadershipAndRecovery(master, leadingByNode.get(node))
    leadingByNode.set(node, health.state === 'leading')
    return health
  }, 500),
)
