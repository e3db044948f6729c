// Chooses the next master of DC/OS to take down.
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { findLeadersByMaster } from '../../cluster/discovery/leaders.ts'
import type { NextLaneChoice } from '../../engine/ports.ts'
import { describeLeaderRoles, sortLeadersLast } from '../../plan/facts/ranks.ts'
import type { NodeName } from '../../plan/types.ts'

export async function chooseMasterByRank(queue: readonly NodeName[], ctx: ClusterContext): Promise<NextLaneChoice> {
  const [firstWaitingMaster, ...otherWaitingMasters] = queue
  if (firstWaitingMaster && otherWaitingMasters.length === 0) return chooseLast(firstWaitingMaster, ctx)
  const leads = await findLeadersByMaster(ctx)
  // Wait for a leader before ranking: a new leader that is still recovering would look like a standby.
  if (![...leads.values()].some(ledRoles => ledRoles.includes('mesos'))) return { wait: 'no Mesos master is leading' }
  const mastersLeadersLast = sortLeadersLast(queue.map(name => ({ name, leads: leads.get(name) ?? [] })))
  const [nextMaster, ...laterMasters] = mastersLeadersLast
  if (!nextMaster) return { wait: 'no node is waiting' }
  const laterMasterRolesText =
    laterMasters.length > 0
      ? `; ${laterMasters.map(({ name, leads: ledServices }) => `${name} ${describeLeaderRoles(ledServices)}`).join(', ')}`
      : ''
  return { start: nextMaster.name, reason: `${describeLeaderRoles(nextMaster.leads)}${laterMasterRolesText}` }
}

/**
 * Chooses the only master that is left, without ranking. It may be unhealthy after a failed attempt, but its gates
 * check that.
 */
async function chooseLast(node: NodeName, ctx: ClusterContext): Promise<NextLaneChoice> {
  const ledServicesByMaster = await findLeadersByMaster(ctx).catch(() => undefined)
  const ledRoles = ledServicesByMaster?.get(node)
  return { start: node, reason: ledRoles ? `${describeLeaderRoles(ledRoles)}; the last master` : 'the last master' }
}
