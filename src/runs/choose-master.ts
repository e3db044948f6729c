// Chooses the next master of DC/OS to take down.
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { findLeadersByMaster } from '../cluster/discovery/leaders.ts'
import type { NextLaneChoice } from '../engine/ports.ts'
import { describeLeaderRoles, sortLeadersLast } from '../plan/facts/ranks.ts'
import type { NodeName } from '../plan/types.ts'

export async function chooseMasterByRank(waiting: readonly NodeName[], ctx: ClusterContext): Promise<NextLaneChoice> {
  const [only, ...others] = waiting
  if (only && others.length === 0) return chooseLast(only, ctx)
  const leads = await findLeadersByMaster(ctx)
  // Wait for a leader before ranking: a new leader that is still recovering would look like a standby.
  if (![...leads.values()].some(what => what.includes('mesos'))) return { wait: 'no Mesos master is leading' }
  const ranked = sortLeadersLast(waiting.map(name => ({ name, leads: leads.get(name) ?? [] })))
  const [next, ...later] = ranked
  if (!next) return { wait: 'no node is waiting' }
  const rest =
    later.length > 0
      ? `; ${later.map(({ name, leads: what }) => `${name} ${describeLeaderRoles(what)}`).join(', ')}`
      : ''
  return { start: next.name, because: `${describeLeaderRoles(next.leads)}${rest}` }
}

/**
 * Chooses the only master that is left, without ranking. It may be unhealthy after a failed attempt, but its gates
 * check that.
 */
async function chooseLast(node: NodeName, ctx: ClusterContext): Promise<NextLaneChoice> {
  const leads = await findLeadersByMaster(ctx).catch(() => undefined)
  const what = leads?.get(node)
  return { start: node, because: what ? `${describeLeaderRoles(what)}; the last master` : 'the last master' }
}
