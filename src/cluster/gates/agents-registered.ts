// Checks that all known agents, except drained ones, are registered with the leading master and active.

import { listSome } from '../../base/text/list-some.ts'
import { isDeactivated, sayDeactivated } from '../../plan/facts/agent-standing.ts'
import type { NodeName } from '../../plan/types.ts'
import type { World } from '../context/world.ts'
import { restartOn } from '../dcos/units.ts'
import { nameOfAgent, readAgents } from '../discovery/mesos-leader.ts'
import { refusedAgents } from '../discovery/refused-agents.ts'
import {
  forgetAdvice,
  sayUnreachable,
  type UnreachableAgent,
  unreachableAgents,
} from '../discovery/unreachable-agents.ts'
import type { Ask } from './checker.ts'
import { adviseOnLostAgents } from './lost-agent-advice.ts'

export const agentsRegistered: Ask<'agents-registered'> = async (
  { wanted: asked },
  world,
  _signal,
  _again,
  excused,
) => {
  const isExcused = (name: NodeName | undefined) =>
    name !== undefined && (excused?.dropped.has(name) || excused?.held.has(name))
  const { agents, unreachable } = await readAgents(world)
  const unseen = unreachable > 0 ? await unreachableAgents(world) : []
  // A drained agent may have been switched off on purpose, and Mesos then lists it as unreachable.
  const off = unseen.filter(({ deactivated }) => deactivated)
  const lost = unseen.filter(agent => !agent.deactivated && !isExcused(nodeOf(agent)))
  const named = [
    ...agents.map(agent => ({ name: nameOfAgent(world, agent), standing: agent.standing })),
    ...off.map(agent => ({ name: nodeOf(agent) ?? agent.id, standing: 'deactivated' as const })),
  ]
  const active = new Set(named.flatMap(({ name, standing }) => (standing === 'active' ? [name] : [])))
  const deactivated = new Set(named.filter(isDeactivated).map(({ name }) => name))
  const all: readonly NodeName[] =
    asked === 'all-known' ? [...new Set([...namedAgents(world), ...named.map(({ name }) => name)])] : asked
  const names = all.filter(name => !deactivated.has(name) && !isExcused(name))
  const missing = names.filter(name => !active.has(name))
  const wanted = `${names.length} active`
  const noHost = unreachable - unseen.length
  if (missing.length === 0 && lost.length === 0 && noHost <= 0)
    return { well: true, saw: [`${active.size} active`, sayDeactivated(named)].filter(Boolean).join('; '), wanted }
  const [refused, leftDown] = await Promise.all([refusedAgents(world, missing), adviseOnLostAgents(world, lost)])
  const isExplained = (name: NodeName) =>
    refused.some(({ node }) => node === name) || lost.some(agent => nodeOf(agent) === name)
  const others = missing.filter(name => !isExplained(name))
  const said = refused.map(({ why }) => why)
  if (others.length > 0) said.push(`${listSome(others)} not active`)
  if (lost.length > 0) said.push(listSome(lost.map(sayUnreachable), '; '))
  else if (noHost > 0) said.push(`${noHost} unreachable`)
  const [first] = [...missing, ...lost.flatMap(agent => nodeOf(agent) ?? [])]
  const isOnlyInFile = asked === 'all-known' && unreachable === 0 && !named.some(({ name }) => name === first)
  const ifRetired = isOnlyInFile ? `if ${first} is retired, remove it from \`nodes\` in the cluster file; else ` : ''
  const check = first === undefined ? undefined : `${ifRetired}${restartOn(first, 'agent')}`
  const remedy = refused[0]?.remedy ?? leftDown ?? (others.length > 0 ? check : (forgetAdvice(lost) ?? check))
  const none = unreachable > 0 ? `${wanted}, none unreachable` : wanted
  return { well: false, saw: said.join('; '), wanted: none, ...(remedy && { remedy }) }
}

/** Returns the agent's node, or undefined if its host is unknown. */
const nodeOf = ({ host }: UnreachableAgent): NodeName | undefined => ('node' in host ? host.node : undefined)

/** Returns the agents that have a name in the cluster file. Other agents are known only from Mesos. */
const namedAgents = (world: World): readonly NodeName[] =>
  Object.entries(world.file.nodes).flatMap(([address, { name }]) =>
    name ? [nameOfAgent(world, { address, id: address })] : [],
  )
