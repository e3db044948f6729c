// Chooses the next master of DC/OS to take down.
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { findLeadersByMaster } from '../cluster/discovery/leaders.ts'
import type { NextLaneChoice } from '../engine/ports.ts'
import { describeLeaderRoles, sortLeadersLast } from '../plan/facts/ranks.ts'
import type { NodeName } from '../plan/types.ts'

export async function chooseMasterByRank(queue: readonly NodeName[], ctx: ClusterContext): Promise<NextLaneChoice> {
  const [firstNode, ...otherNodes] = queue
  if (firstNode && otherNodes.length === 0) return chooseLast(firstNode, ctx)
  const leads = await findLeadersByMaster(ctx)
  // Wait for a leader before ranking: a new leader that is still recovering would look like a standby.
  if (![...leads.values()].some(services => services.includes('mesos'))) return { wait: 'no Mesos master is leading' }
  const rankedMasters = sortLeadersLast(queue.map(name => ({ name, leads: leads.get(name) ?? [] })))
  const [nextMaster, ...laterMasters] = rankedMasters
  if (!nextMaster) return { wait: 'no node is waiting' }
  const laterMastersText =
    laterMasters.length > 0
      ? `; ${laterMasters.map(({ name, leads: ledServices }) => `${name} ${describeLeaderRoles(ledServices)}`).join(', ')}`
      : ''
  return { start: nextMaster.name, reason: `${describeLeaderRoles(nextMaster.leads)}${laterMastersText}` }
}

/**
 * Chooses the only master that is left, without ranking. It may be unhealthy after a failed attempt, but its gates
 * check that.
 */
async function chooseLast(node: NodeName, ctx: ClusterContext): Promise<NextLaneChoice> {
  const ledServicesByMaster = await findLeadersByMaster(ctx).catch(() => undefined)
  const services = ledServicesByMaster?.get(node)
  return { start: node, reason: services ? `${describeLeaderRoles(services)}; the last master` : 'the last master' }
}
