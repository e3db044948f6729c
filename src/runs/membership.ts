// Compares the agents of a plan with those that Mesos has now.
import { because } from '../base/errors.ts'
import { mapParallel, nodesAtOnce } from '../base/parallel.ts'
import { registryOf } from '../clients/mesos/registry.ts'
import type { World } from '../cluster/context/world.ts'
import {
  discoverAgents,
  leadingMesos,
  type NamedAgent,
  nameOfAgent,
  readAgents,
} from '../cluster/discovery/mesos-leader.ts'
import { askNode } from '../cluster/discovery/node.ts'
import { forgetSharedAnswers } from '../cluster/discovery/shared-answer.ts'
import { findLostAgents, nameOfLostAgent, unreachableAgents } from '../cluster/discovery/unreachable-agents.ts'
import type { NodeBehind } from '../engine/events.ts'
import type { Membership, MissingNode } from '../engine/ports.ts'
import type { Action, UpgradeScript } from '../plan/actions.ts'
import type { Baseline, Check } from '../plan/checks.ts'
import type { DcosPlan } from '../plan/dcos-plan.ts'
import { rollingsOf } from '../plan/estimate.ts'

export const membership: Membership<Action, Check, World> = {
  async findMissing(plan, world) {
    const planned = plannedAgents(plan)
    if (!planned) return []
    const { agents, unreachable } = await readAgents(world)
    const up = new Set(agents.flatMap(({ id, standing }) => (standing === 'not active' ? [] : [id])))
    const missing = planned.filter(({ id }) => !up.has(id))
    const gone = missing.length === 0 ? [] : (await registryOf(await leadingMesos(world))).gone
    const goneIds = new Set(gone.map(({ id }) => id))
    // Include missing agents that are not in the plan, because they block its gates too.
    const plannedIds = new Set(planned.map(({ id }) => id))
    const others = [
      ...agents.filter(({ id }) => !up.has(id)).map(agent => ({ node: nameOfAgent(world, agent), id: agent.id })),
      ...(unreachable > 0 ? await findLostAgents(world) : []),
    ].filter(({ id }) => !plannedIds.has(id))
    return [...missing, ...others].map(({ node, id }): MissingNode => ({ node, id, isGone: goneIds.has(id) }))
  },

  async findBehind(plan, world) {
    const script = scriptOf(plan)
    if (!script) return []
    forgetSharedAnswers(world)
    const planned = new Set(plannedAgents(plan)?.map(({ id }) => id))
    const newcomers = (await discoverAgents(world)).filter(({ id }) => !planned.has(id))
    const byName = [...new Map(newcomers.map(agent => [agent.name, agent])).values()]
    const compared = await mapParallel(byName, nodesAtOnce, agent => compareWithScript(world, agent, script))
    const asked = new Set([...planned, ...newcomers.map(({ id }) => id)])
    return [...compared.flat(), ...(await findLostNewcomers(plan, world, asked))]
  },
}

/** Returns agents that joined during the run and became unreachable again. Their version is unknown. */
async function findLostNewcomers(
  plan: DcosPlan,
  world: World,
  asked: ReadonlySet<string>,
): Promise<readonly NodeBehind[]> {
  if ((await readAgents(world)).unreachable === 0) return []
  const lostBefore = new Map(
    baselinesOf(plan).flatMap(({ unreachable = [] }) => unreachable.map(({ id, since }) => [id, since])),
  )
  return (await unreachableAgents(world))
    .filter(({ id, since }) => !asked.has(id) && lostBefore.get(id) !== since)
    .map(agent => ({ node: nameOfLostAgent(agent), saw: "is unreachable, and can't be checked", lostId: agent.id }))
}

/**
 * Returns the plan's agents, or undefined unless it goes node by node and compares the agents. A reinstall is excluded,
 * since it marks old ids gone itself.
 */
function plannedAgents(plan: DcosPlan): Baseline['agents'] | undefined {
  // A restart plan has no `rolling` if Mesos had lost all agents.
  const isNodeByNode = rollingsOf(plan).length > 0 || plan.runbook === 'restart-nodes'
  return isNodeByNode && baselinesOf(plan).length > 0 ? agentsKnownTo(plan) : undefined
}

const baselinesOf = ({ stages }: DcosPlan): readonly Baseline[] =>
  stages
    .flatMap(({ parts }) => parts)
    .flatMap(part => (part.kind === 'gate' && part.check.ask === 'as-before' ? [part.check.baseline] : []))

/** Returns the agents that the plan works on, and those that its gates only wait for. */
export const agentsKnownTo = (plan: DcosPlan): Baseline['agents'] =>
  baselinesOf(plan).flatMap(({ agents, otherAgents = [] }) => [...agents, ...otherAgents])

/** Returns the script of a plan that upgrades or reconfigures nodes. */
export function scriptOf({ stages }: DcosPlan): UpgradeScript | undefined {
  const steps = stages
    .flatMap(({ parts }) => parts)
    .flatMap(part => (part.kind === 'rolling' ? (part.lanes[0]?.parts ?? []) : []))
  return steps.flatMap(step =>
    step.kind === 'step' && step.action.do === 'upgrade-node' ? [step.action.script] : [],
  )[0]
}

async function compareWithScript(
  world: World,
  { name: node }: NamedAgent,
  script: UpgradeScript,
): Promise<readonly NodeBehind[]> {
  try {
    const { version = 'an unknown version', packages } = await askNode(world, node)
    if (version !== script.to) return [{ node, saw: `runs ${version}` }]
    return script.packages === undefined || packages === script.packages
      ? []
      : [{ node, saw: 'has another configuration' }]
  } catch (error) {
    return [{ node, saw: `can't be checked: ${because(error).replace(/\.$/, '')}` }]
  }
}
