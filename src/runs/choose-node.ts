// Chooses the next node of a rolling upgrade or restart.

import { listSome } from '../base/text/list-some.ts'
import { masterNames, type World } from '../cluster/context/world.ts'
import { findBusyNodes } from '../cluster/discovery/busy-nodes.ts'
import { whoLeads } from '../cluster/discovery/leaders.ts'
import { nameOfAgent, readAgents } from '../cluster/discovery/mesos-leader.ts'
import { formatRunningStep, seeRunningSteps } from '../cluster/discovery/running-steps.ts'
import { findLostAgents } from '../cluster/discovery/unreachable-agents.ts'
import { absentTooLong, clearAbsence } from '../cluster/gates/agent-absence.ts'
import type { Choice, Lanes, Ports } from '../engine/ports.ts'
import type { Action } from '../plan/actions.ts'
import type { Check } from '../plan/checks.ts'
import { byRank, sayLeads } from '../plan/facts/ranks.ts'
import type { NodeName, Rolling } from '../plan/types.ts'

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
  // Wait for a leader before ranking: a new leader that is still recovering would look like a standby.
  if (![...leads.values()].some(what => what.includes('mesos'))) return { wait: 'no Mesos master is leading' }
  const ranked = byRank(waiting.map(name => ({ name, leads: leads.get(name) ?? [] })))
  const [next, ...later] = ranked
  if (!next) return { wait: 'no node is waiting' }
  const rest =
    later.length > 0 ? `; ${later.map(({ name, leads: what }) => `${name} ${sayLeads(what)}`).join(', ')}` : ''
  return { start: next.name, because: `${sayLeads(next.leads)}${rest}` }
}

/** The last master needs no ranking. It may be unhealthy after a failed attempt, but its gates check that. */
async function chooseLast(node: NodeName, world: World): Promise<Choice> {
  const leads = await whoLeads(world).catch(() => undefined)
  const what = leads?.get(node)
  return { start: node, because: what ? `${sayLeads(what)}; the last master` : 'the last master' }
}

/**
 * The limit on agents that are down also counts those that are down for another reason, or running a step of any run.
 * Drained agents don't count, since no task depends on them.
 */
async function asListed(
  { atMost, lanes }: Rolling<Action, Check>,
  { waiting, underWay, stopped = [], dropped, hasVerified }: Lanes,
  world: World,
): Promise<Choice> {
  const { agents: listed, unreachable } = await readAgents(world)
  const agents = listed.map(agent => ({ ...agent, name: nameOfAgent(world, agent) }))
  // Count lost agents only if the run has verified that there were none. Mesos keeps old ids for weeks, and there is no
  // override here as there is at a gate.
  const lost = unreachable > 0 && hasVerified?.('agents-registered') ? await findLostAgents(world) : []
  const up = new Set(agents.flatMap(({ name, standing }) => (standing === 'not active' ? [] : [name])))
  // Clear agents that are back. No gate does that for a node whose lane has stopped.
  for (const node of up) clearAbsence(world, node)
  const found = await findBusyNodes(world, { again: stopped, up })
  const counts = (node: NodeName) => !underWay.includes(node) && !dropped?.has(node)
  const steps = found.steps.filter(({ node }) => counts(node))
  const unknown = found.unknown.filter(counts)
  const remedy = seeRunningSteps
  const onMaster = steps.find(({ node }) => masterNames(world).includes(node))
  if (onMaster) return { wait: formatRunningStep(onMaster), remedy }

  const known = [
    ...lanes.flatMap(({ node }) => (dropped?.has(node) ? [] : [node])),
    ...agents.map(({ name }) => name),
    ...lost.map(({ node }) => node),
  ]
  const down = new Set(known.filter(node => !up.has(node) && !underWay.includes(node)))
  const busy = new Set([...steps.map(({ node }) => node), ...unknown])
  // Prefer a node that is down already: upgrading it takes no other agent away.
  const next = waiting.find(node => down.has(node)) ?? waiting.find(node => !busy.has(node)) ?? waiting[0]
  if (!next) return { wait: 'no node is waiting' }
  const late = absentTooLong(world).filter(node => node !== next && !dropped?.has(node))
  if (late.length > 0)
    return { wait: `waiting for ${listSome(late)}: Mesos is about to give up on ${late.length === 1 ? 'it' : 'them'}` }
  const others = [...new Set([...down, ...busy])].filter(node => node !== next)
  if (underWay.length + others.length >= atMost) {
    const wait = `at most ${atMost} may be down, and ${listSome([...underWay, ...others])} ${underWay.length + others.length === 1 ? 'is' : 'are'}`
    const reasons = [
      ...steps.filter(({ node }) => node !== next).map(formatRunningStep),
      ...unknown.filter(node => node !== next).map(node => `can't tell whether a step still runs on ${node}`),
    ]
    return reasons.length === 0 ? { wait } : { wait: `${wait}: ${listSome(reasons, '; ')}`, remedy }
  }
  const because = down.has(next) ? 'down already' : 'next in the list'
  return {
    start: next,
    because: `${because}; ${others.length === 0 ? 'no other agent is down' : `${listSome(others)} ${others.length === 1 ? 'is' : 'are'} down`}`,
  }
}
