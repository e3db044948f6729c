// Checks that all known agents, except those drained or in maintenance, are registered with the leading master and active.

import { OperationError } from '../../../base/errors.ts'
import { formatShortList } from '../../../base/text/format.ts'
import { prefixSuggestion, type Suggestion } from '../../../base/text/suggestion.ts'
import { withTimeLimit } from '../../../base/time-limit.ts'
import type { GateRunInfo } from '../../../engine/ports.ts'
import type { Check } from '../../../plan/checks.ts'
import {
  type AgentStatus,
  describeDeactivatedAgents,
  describeMaintenance,
  isAgentDeactivated,
} from '../../../plan/facts/agent-status.ts'
import type { CheckVerdict, NodeName } from '../../../plan/types.ts'
import { failVerdict, passVerdict } from '../../../plan/verdict.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { suggestForRunningStep } from '../../context/step-advice.ts'
import { interruptedInstallSuggestion } from '../../dcos/interrupted-swap.ts'
import { suggestUnitRestart } from '../../dcos/units.ts'
import { findAgentsInMaintenance } from '../../discovery/mesos/maintenance.ts'
import { fetchAgents, getAgentName } from '../../discovery/mesos/mesos-leader.ts'
import { findRefusedAgents } from '../../discovery/mesos/refused-agents.ts'
import {
  type AgentHost,
  describeUnreachableAgent,
  findUnreachableAgents,
  isDrainedAndOff,
  suggestForgettingAgent,
  type UnreachableAgent,
} from '../../discovery/mesos/unreachable-agents.ts'
import { fetchNodeStatus } from '../../discovery/nodes/node.ts'
import { findRunningSteps } from '../../discovery/nodes/running-steps.ts'
import type { GateCheck } from '../checker.ts'

type WantedNames = Extract<Check, { type: 'agents-registered' }>['expected']

interface AgentState {
  readonly name: NodeName
  readonly state: AgentStatus
}

/** How Mesos sees the agents, as far as this check is about them. */
interface Roll {
  /** True if the check is about all agents, and not about a list of names. */
  readonly asksAll: boolean
  /** The registered agents, and those that were drained and then switched off. */
  readonly agentStates: readonly AgentState[]
  readonly activeCount: number
  /** The agents that must be active, and those of them that are not. */
  readonly requiredNames: readonly NodeName[]
  readonly inactiveNames: readonly NodeName[]
  /** The agents that would be required, but are down for Mesos' maintenance. */
  readonly maintenanceNames: readonly NodeName[]
  /** All agents that Mesos counts as unreachable, also the harmless ones. */
  readonly unreachableCount: number
  /** The unreachable agents that fail the check. */
  readonly lost: readonly UnreachableAgent[]
  /** The unreachable agents that Mesos counts, but does not list. They fail a check of all agents. */
  readonly unidentifiedLostCount: number
}

export const agentsRegisteredCheck: GateCheck<'agents-registered'> = async ({ expected }, ctx, { run }) => {
  const roll = await callRoll(ctx, expected, run)
  if (roll.inactiveNames.length > 0 || isAnyLost(roll)) return await failForAbsentAgents(ctx, roll)

  const { activeCount, agentStates, maintenanceNames, requiredNames } = roll
  const texts = [`${activeCount} active`, describeDeactivatedAgents(agentStates), describeMaintenance(maintenanceNames)]
  return passVerdict(texts.filter(Boolean).join('; '), `${requiredNames.length} active`)
}

const isAnyLost = ({ lost, unidentifiedLostCount }: Roll): boolean => lost.length > 0 || unidentifiedLostCount > 0

async function callRoll(ctx: ClusterContext, wantedNames: WantedNames, run: GateRunInfo): Promise<Roll> {
  const asksAll = wantedNames === 'all-known'
  const { agents, unreachable: unreachableCount } = await fetchAgents(ctx)
  const unreachableAgents = unreachableCount > 0 ? await findUnreachableAgents(ctx) : []
  const lost = unreachableAgents.filter(agent => isLost(agent, wantedNames, run))

  const drainedAgents = unreachableAgents.filter(isDrainedAndOff)
  const agentStates: readonly AgentState[] = [
    ...agents.map(listedAgent => ({ name: getAgentName(ctx, listedAgent), state: listedAgent.state })),
    ...drainedAgents.map(agent => ({ name: getNodeName(agent) ?? agent.id, state: 'deactivated' as const })),
  ]
  const active = new Set(agentStates.filter(({ state }) => state === 'active').map(({ name }) => name))
  const expectedNames = listExpectedNames(ctx, wantedNames, agentStates, run)

  // Mesos' maintenance costs a request, so it is asked for only if an agent needs that excuse.
  const absentNames = expectedNames.filter(name => !active.has(name))
  const machines = absentNames.length > 0 ? await findAgentsInMaintenance(ctx) : []
  const maintenanceNames = absentNames.filter(name => machines.some(({ node }) => node === name))

  return {
    asksAll,
    agentStates,
    activeCount: active.size,
    requiredNames: expectedNames.filter(name => !maintenanceNames.includes(name)),
    inactiveNames: absentNames.filter(name => !maintenanceNames.includes(name)),
    maintenanceNames,
    unreachableCount,
    lost,
    unidentifiedLostCount: asksAll ? unreachableCount - unreachableAgents.length : 0,
  }
}

const isDroppedOrHeld = (name: NodeName, { dropped, held }: GateRunInfo): boolean => dropped.has(name) || held.has(name)

/** An unreachable agent fails the check, unless an operator has taken it out, or the check is not about it. */
function isLost(agent: UnreachableAgent, wantedNames: WantedNames, run: GateRunInfo): boolean {
  const name = getNodeName(agent)
  if (agent.deactivated) return false
  if (name !== undefined && isDroppedOrHeld(name, run)) return false
  if (wantedNames === 'all-known') return true

  // A host that is back with a new id answers to its name, so only a check of all agents minds the old id.
  if (agent.newId) return false
  return wantedNames.includes(name ?? '')
}

/** Returns the wanted agents, without those that an operator has deactivated, put on hold or dropped from the run. */
function listExpectedNames(
  ctx: ClusterContext,
  wantedNames: WantedNames,
  agentStates: readonly AgentState[],
  run: GateRunInfo,
): readonly NodeName[] {
  const deactivatedNames = new Set(agentStates.filter(isAgentDeactivated).map(({ name }) => name))
  const allNames: readonly NodeName[] =
    wantedNames === 'all-known'
      ? [...new Set([...listConfiguredAgents(ctx), ...agentStates.map(({ name }) => name)])]
      : wantedNames
  return allNames.filter(name => !deactivatedNames.has(name) && !isDroppedOrHeld(name, run))
}

/**
 * Names each absent agent by the most that is known of it: Mesos refuses it, it is unreachable, or it is just not
 * active.
 */
async function failForAbsentAgents(ctx: ClusterContext, roll: Roll): Promise<CheckVerdict> {
  const { inactiveNames, lost, unidentifiedLostCount } = roll
  const [refused, lostFix] = await Promise.all([findRefusedAgents(ctx, inactiveNames), suggestLostAgentFix(ctx, lost)])
  const explainedNames = [...refused.map(({ node }) => node), ...lost.map(getNodeName)]
  const unexplainedNames = inactiveNames.filter(name => !explainedNames.includes(name))

  const problemMessages = refused.map(({ message }) => message)
  if (unexplainedNames.length > 0) problemMessages.push(`${formatShortList(unexplainedNames)} not active`)
  if (lost.length > 0) problemMessages.push(formatShortList(lost.map(describeUnreachableAgent), '; '))
  else if (unidentifiedLostCount > 0) problemMessages.push(`${unidentifiedLostCount} unreachable`)

  const activeText = `${roll.requiredNames.length} active`
  const expected = roll.unreachableCount > 0 ? `${activeText}, none unreachable` : activeText
  const suggestion = refused[0]?.suggestion ?? lostFix ?? suggestRestartOrForgetting(roll, unexplainedNames)
  return { ...failVerdict(problemMessages.join('; '), expected, suggestion), differences: nameDifferences(roll) }
}

/** A restart comes first while any agent is just not active. Otherwise an id that won't return is to be forgotten. */
function suggestRestartOrForgetting(roll: Roll, unexplainedNames: readonly NodeName[]): Suggestion | undefined {
  const restart = suggestRestartOfFirst(roll)
  if (unexplainedNames.length > 0) return restart
  return suggestForgettingAgent(roll.lost) ?? restart
}

function suggestRestartOfFirst(roll: Roll): Suggestion | undefined {
  const first = roll.inactiveNames[0] ?? roll.lost.map(getNodeName).find(name => name !== undefined)
  if (first === undefined) return undefined

  const isOnlyInFile = roll.asksAll && !isAnyLost(roll) && !roll.agentStates.some(({ name }) => name === first)
  const retiredHint = isOnlyInFile ? `if ${first} is retired, remove it from \`nodes\` in the cluster file; else ` : ''
  return prefixSuggestion(retiredHint, suggestUnitRestart(first, 'agent'))
}

/** Returns the names by which an override accepts each absence. */
function nameDifferences({ inactiveNames, lost, unidentifiedLostCount }: Roll): readonly string[] {
  // The old id of a host that is back goes by that id, so that accepting it does not excuse the host.
  const lostNames = lost.map(agent => (agent.newId ? agent.id : (getNodeName(agent) ?? agent.id)))
  const differences = [...inactiveNames, ...lostNames].map(nameAbsentAgent)
  if (unidentifiedLostCount > 0) differences.push(`${unidentifiedLostCount} unreachable agents`)
  return differences
}

export const nameAbsentAgent = (nodeOrId: string): string => `agent ${nodeOrId} is absent`

/** Returns the agent's node, or undefined if its host is unknown. */
const getNodeName = ({ host }: UnreachableAgent): NodeName | undefined => ('node' in host ? host.node : undefined)

/** Returns the agents that have a name in the cluster file. Other agents are known only from Mesos. */
const listConfiguredAgents = (ctx: ClusterContext): readonly NodeName[] =>
  Object.entries(ctx.file.nodes)
    .filter(([, { name }]) => name)
    .map(([address]) => getAgentName(ctx, { address, id: address }))

/**
 * The most unreachable agents to log in to. A login to a host that is off takes long, and gates poll every few seconds.
 */
const maxQueried = 10
const timeoutMs = 10_000

/**
 * Returns a suggestion for the first agent that an upgrade left down, since restarting it would not help. Skips hosts
 * that can't be reached.
 */
async function suggestLostAgentFix(
  ctx: ClusterContext,
  lostAgents: readonly UnreachableAgent[],
): Promise<Suggestion | undefined> {
  const hosts = lostAgents
    .filter(({ newId }) => !newId)
    .map(({ host }) => host)
    .filter(host => 'node' in host)
    .slice(0, maxQueried)

  const suggestionPerHost = await Promise.all(
    hosts.map(host =>
      withTimeLimit(timeoutMs, suggestFix(ctx, host), () => new OperationError('no answer')).catch(() => undefined),
    ),
  )
  return suggestionPerHost.find(suggestion => suggestion !== undefined)
}

async function suggestFix(ctx: ClusterContext, { node, address }: AgentHost): Promise<Suggestion | undefined> {
  ctx.addAgents([{ name: node, address }])
  const { brokenSwap: brokenInstall, hasOpenStep } = await fetchNodeStatus(ctx, node)
  const [runningStep] = hasOpenStep ? (await findRunningSteps(ctx, [node])).steps : []
  const endStepSuggestion = runningStep && suggestForRunningStep(runningStep).at(-1)
  if (endStepSuggestion) return prefixSuggestion(`a step still runs on ${node}; wait for it, `, endStepSuggestion)
  return brokenInstall && prefixSuggestion(`${node} is half installed: `, interruptedInstallSuggestion)
}
