// Checks that all known agents, except those drained or in maintenance, are registered with the leading master and active.

import { OperationError } from '../../../base/errors.ts'
import { formatShortList } from '../../../base/text/format.ts'
import { prefixSuggestion, type Suggestion } from '../../../base/text/suggestion.ts'
import { withTimeLimit } from '../../../base/time-limit.ts'
import { describeDeactivatedAgents, describeMaintenance, isAgentDeactivated } from '../../../plan/facts/agent-status.ts'
import type { NodeName } from '../../../plan/types.ts'
import { passVerdict } from '../../../plan/verdict.ts'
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

export const agentsRegisteredCheck: GateCheck<'agents-registered'> = async (
  { expected: wantedNames },
  ctx,
  { run },
) => {
  const isAgentExcused = (agentName: NodeName | undefined) =>
    agentName !== undefined && (run.dropped.has(agentName) || run.held.has(agentName))
  const { agents, unreachable: unreachableCount } = await fetchAgents(ctx)
  const asksAll = wantedNames === 'all-known'
  const unreachableAgents = unreachableCount > 0 ? await findUnreachableAgents(ctx) : []
  const drainedAgents = unreachableAgents.filter(isDrainedAndOff)
  const isWanted = (agent: UnreachableAgent) =>
    asksAll || (!agent.newId && wantedNames.includes(getNodeName(agent) ?? ''))
  const lost = unreachableAgents.filter(
    agent => !agent.deactivated && !isAgentExcused(getNodeName(agent)) && isWanted(agent),
  )
  const agentStates = [
    ...agents.map(listedAgent => ({ name: getAgentName(ctx, listedAgent), state: listedAgent.state })),
    ...drainedAgents.map(agent => ({ name: getNodeName(agent) ?? agent.id, state: 'deactivated' as const })),
  ]
  const active = new Set(agentStates.flatMap(({ name, state }) => (state === 'active' ? [name] : [])))
  const deactivatedNames = new Set(agentStates.filter(isAgentDeactivated).map(({ name }) => name))
  const allNames: readonly NodeName[] =
    wantedNames === 'all-known'
      ? [...new Set([...listConfiguredAgents(ctx), ...agentStates.map(({ name }) => name)])]
      : wantedNames
  const expectedNames = allNames.filter(agentName => !deactivatedNames.has(agentName) && !isAgentExcused(agentName))
  const machines = expectedNames.every(agentName => active.has(agentName)) ? [] : await findAgentsInMaintenance(ctx)
  const maintenanceNames = expectedNames.filter(name => !active.has(name) && machines.some(({ node }) => node === name))
  const requiredAgentNames = expectedNames.filter(agentName => !maintenanceNames.includes(agentName))
  const inactiveNames = requiredAgentNames.filter(requiredAgentName => !active.has(requiredAgentName))
  const expectedActiveText = `${requiredAgentNames.length} active`
  const unidentifiedLostCount = asksAll ? unreachableCount - unreachableAgents.length : 0
  const isNoneLost = lost.length === 0 && unidentifiedLostCount <= 0
  if (inactiveNames.length === 0 && isNoneLost)
    return passVerdict(
      [`${active.size} active`, describeDeactivatedAgents(agentStates), describeMaintenance(maintenanceNames)]
        .filter(Boolean)
        .join('; '),
      expectedActiveText,
    )
  const [refused, lostFix] = await Promise.all([findRefusedAgents(ctx, inactiveNames), suggestLostAgentFix(ctx, lost)])
  const isRefusedOrLost = (agentName: NodeName) =>
    refused.some(({ node }) => node === agentName) || lost.some(lostAgent => getNodeName(lostAgent) === agentName)
  const missing = inactiveNames.filter(agentName => !isRefusedOrLost(agentName))
  const problemMessages = refused.map(({ message }) => message)
  if (missing.length > 0) problemMessages.push(`${formatShortList(missing)} not active`)
  if (lost.length > 0) problemMessages.push(formatShortList(lost.map(describeUnreachableAgent), '; '))
  else if (unidentifiedLostCount > 0) problemMessages.push(`${unidentifiedLostCount} unreachable`)
  const [first] = [...inactiveNames, ...lost.flatMap(lostAgent => getNodeName(lostAgent) ?? [])]
  const isOnlyInFile = asksAll && isNoneLost && !agentStates.some(({ name }) => name === first)
  const retiredHint = isOnlyInFile ? `if ${first} is retired, remove it from \`nodes\` in the cluster file; else ` : ''
  const check = first === undefined ? undefined : prefixSuggestion(retiredHint, suggestUnitRestart(first, 'agent'))
  const suggestion =
    refused[0]?.suggestion ?? lostFix ?? (missing.length > 0 ? check : (suggestForgettingAgent(lost) ?? check))
  const fullExpectedText = unreachableCount > 0 ? `${expectedActiveText}, none unreachable` : expectedActiveText
  const differences = [
    ...inactiveNames.map(nameAbsentAgent),
    ...lost.map(agent => nameAbsentAgent((agent.newId ? undefined : getNodeName(agent)) ?? agent.id)),
    ...(unidentifiedLostCount > 0 ? [`${unidentifiedLostCount} unreachable agents`] : []),
  ]
  return {
    passed: false,
    observed: problemMessages.join('; '),
    expected: fullExpectedText,
    ...(suggestion && { suggestion }),
    differences,
  }
}

export const nameAbsentAgent = (nodeOrId: string): string => `agent ${nodeOrId} is absent`

/** Returns the agent's node, or undefined if its host is unknown. */
const getNodeName = ({ host }: UnreachableAgent): NodeName | undefined => ('node' in host ? host.node : undefined)

/** Returns the agents that have a name in the cluster file. Other agents are known only from Mesos. */
const listConfiguredAgents = (ctx: ClusterContext): readonly NodeName[] =>
  Object.entries(ctx.file.nodes).flatMap(([address, { name }]) =>
    name ? [getAgentName(ctx, { address, id: address })] : [],
  )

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
  const hosts = lostAgents.flatMap(({ host, newId }) => ('node' in host && !newId ? [host] : [])).slice(0, maxQueried)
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
