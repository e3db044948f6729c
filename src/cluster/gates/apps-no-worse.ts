// Checks between two agents that no app got worse since the plan was made.
import { formatShortList } from '../../base/text/format-list.ts'
import { fetchAppStatuses } from '../../clients/marathon/marathon.ts'
import { describeDegradedApps } from '../../plan/facts/missing-tasks.ts'
import { toAppBaselines } from '../discovery/discover.ts'
import { findMarathonLeader } from '../discovery/marathon.ts'
import { fetchAgents, getAgentName } from '../discovery/mesos-leader.ts'
import { createCachedRequest } from '../discovery/request-cache.ts'
import type { GateCheck } from './checker.ts'

/**
 * Returns Marathon's apps. The answer is cached, because every agent in progress needs this list, which may be long.
 */
const getCachedApps = createCachedRequest(fetchAppStatuses, 2000, 'marathon')

export const appsNoWorseCheck: GateCheck<'apps-no-worse'> = async ({ node, baseline }, ctx) => {
  const wanted = 'no app lacks more tasks than before'
  const { agents } = await fetchAgents(ctx)
  const agent = agents.find(candidate => getAgentName(ctx, candidate) === node)
  // Apps may be missing the tasks of this agent. The following steps bring it back, so don't block them.
  if (!agent || agent.standing === 'not active')
    return { well: true, saw: `not compared: ${node} is down and has to come back first`, wanted }
  const { node: leader } = await findMarathonLeader(ctx)
  const current = toAppBaselines(await getCachedApps(ctx, leader))
  const worse = describeDegradedApps(current, baseline)
  if (worse.length === 0) return { well: true, saw: 'none lacks more tasks', wanted }
  return {
    well: false,
    saw: formatShortList(worse),
    wanted,
    remedy: 'fix or suspend these apps; or accept them as they are: abandon this run and start it again',
  }
}
