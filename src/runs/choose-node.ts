// Chooses the next node of a rolling upgrade or restart.
import { absentTooLong, clearAbsence } from '../checks/agent-absence.ts'
import { listSome } from '../cluster/list-some.ts'
import { byRank, sayLeads } from '../cluster/ranks.ts'
import type { Choice, Ports } from '../engine/ports.ts'
import type { Action } from '../plan/actions.ts'
import type { Check } from '../plan/checks.ts'
import type { NodeName, Rolling } from '../plan/types.ts'
import { whoLeads } from '../survey/leaders.ts'
import { nameOfAgent, readAgents } from '../survey/mesos-leader.ts'
import type { World } from '../world/world.ts'

export const choose: Ports<Action, Check, World>['choose'] = async (rolling, lanes, world) => {
  switch (rolling.order) {
    case 'by-rank':
      return await byRankNow(lanes.waiting, world)
    case 'as-listed':
      return await asListed(rolling, lanes, world)
    case 'any':
      return { start: lanes.waiting[0] ?? '', because: 'next in the list' }
  }
}

async function byRankNow(waiting: readonly NodeName[], world: World): Promise<Choice> {
  const [only, ...others] = waiting
  if (only && others.length === 0) return chooseLast(only, world)
  const leads = await whoLeads(world)
  // Without a leader no rank is known: a new one that still recovers would look like a standby.
  if (![...leads.values()].some(what => what.includes('mesos'))) return { wait: 'no Mesos master is leading' }
  const ranked = byRank(waiting.map(name => ({ name, leads: leads.get(name) ?? [] })))
  const [next, ...later] = ranked
  if (!next) return { wait: 'no node is waiting' }
  const rest =
    later.length > 0 ? `; ${later.map(({ name, leads: what }) => `${name} ${sayLeads(what)}`).join(', ')}` : ''
  return { start: next.name, because: `${sayLeads(next.leads)}${rest}` }
}

/** Nothing to rank. It may be unhealthy itself, after a failed try; its gates find out. */
async function chooseLast(node: NodeName, world: World): Promise<Choice> {
  const leads = await whoLeads(world).catch(() => undefined)
  const what = leads?.get(node)
  return { start: node, because: what ? `${sayLeads(what)}; the last master` : 'the last master' }
}

/** Agents that are down for any other reason count too, but for those that somebody drained: no task misses them. */
async function asListed(
  { atMost, lanes }: Rolling<Action, Check>,
  { waiting, underWay }: { readonly waiting: readonly NodeName[]; readonly underWay: readonly NodeName[] },
  world: World,
): Promise<Choice> {
  const { agents } = await readAgents(world)
  const up = new Set(agents.filter(({ standing }) => standing !== 'not active').map(agent => nameOfAgent(world, agent)))
  // No gate watches a node whose lane has stopped, and it may have come back.
  for (const node of up) clearAbsence(world, node)
  const down = new Set(lanes.map(({ node }) => node).filter(node => !up.has(node) && !underWay.includes(node)))
  // Prefer a node that is down already: upgrading it takes no other agent away.
  const next = waiting.find(node => down.has(node)) ?? waiting[0]
  if (!next) return { wait: 'no node is waiting' }
  const late = absentTooLong(world).filter(node => node !== next)
  if (late.length > 0)
    return { wait: `waiting for ${listSome(late)}: Mesos is about to give up on ${late.length === 1 ? 'it' : 'them'}` }
  const others = [...down].filter(node => node !== next)
  if (underWay.length + others.length >= atMost) {
    return {
      wait: `at most ${atMost} may be down, and ${listSome([...underWay, ...others])} ${underWay.length + others.length === 1 ? 'is' : 'are'}`,
    }
  }
  const because = down.has(next) ? 'down already' : 'next in the list'
  return {
    start: next,
    because: `${because}; ${others.length === 0 ? 'no other agent is down' : `${listSome(others)} ${others.length === 1 ? 'is' : 'are'} down`}`,
  }
}
