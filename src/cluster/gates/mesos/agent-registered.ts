// Checks how Mesos lists one agent: registered, drained, or active again.

import { formatCount, formatShortList } from '../../../base/text/format.ts'
import { type Suggestion, suggest } from '../../../base/text/suggestion.ts'
import { fetchAppHealth } from '../../../clients/marathon/app-health.ts'
import { parseMarathonTaskId } from '../../../clients/marathon/task-id.ts'
import { isAwaitingReregistration } from '../../../clients/mesos/agents.ts'
import { fetchMesosTasks, type MesosTask } from '../../../clients/mesos/tasks.ts'
import { isAgentDeactivated } from '../../../plan/facts/agent-status.ts'
import { atThisGate, gateOverrideCommandTemplate } from '../../../plan/override.ts'
import type { NodeName } from '../../../plan/types.ts'
import { sanitizeServiceName } from '../../../plan/values.ts'
import { failVerdict, passVerdict } from '../../../plan/verdict.ts'
import { type ClusterContext, createNodeServiceHttpClient } from '../../context/cluster-context.ts'
import { agentIdScript } from '../../dcos/agent-id.ts'
import { buildNodeLogsCommand, dcosUnits, suggestUnitRestart } from '../../dcos/units.ts'
import { findMarathonLeader } from '../../discovery/marathon/marathon.ts'
import { fetchAgentStatus, fetchAgents, findAgentOnMachine, getAgentName } from '../../discovery/mesos/mesos-leader.ts'
import { runAsRootOnNode } from '../../discovery/nodes/node.ts'
import type { GateCheck } from '../checker.ts'
import { describeAgentAbsence, resetAgentUnreachableTimer } from './agent-absence.ts'
import { suggestForAbsentScheduler } from './can-drain.ts'

/** An agent answers 503 until it has recovered. */
export const doesAgentAnswer = (ctx: ClusterContext, agentName: NodeName): Promise<boolean> =>
  createNodeServiceHttpClient(ctx, agentName, 'agent')
    .request({ path: '/state' })
    .then(
      ({ status }) => status !== 503,
      () => false,
    )

export const nameNewId = (node: NodeName, id: string): string => `agent ${node} has the new id ${id}`

/** Passes once the agent is registered again and has kept its id; a drained one stays drained. */
export const agentRegisteredCheck: GateCheck<'agent-registered'> = async ({ node, id, asksAgent }, ctx) => {
  const expectedText = 'active in Mesos with its old id'
  const { agents } = await fetchAgents(ctx)
  const registeredAgent = findAgentOnMachine(ctx, agents, { node, id })
  if (!registeredAgent || registeredAgent.state === 'not active') {
    return {
      passed: false,
      observed: `${node} is ${registeredAgent ? 'registered but not active' : 'not registered'} (${describeAgentAbsence(ctx, node)})`,
      expected: expectedText,
      ...atThisGate([`${node} is not active`]),
      suggestion: suggestUnitRestart(node, 'agent'),
    }
  }
  // Mesos doesn't say whether a drained agent is running.
  if ((asksAgent || isAgentDeactivated(registeredAgent)) && !(await doesAgentAnswer(ctx, node)))
    return failVerdict(
      `Mesos lists ${node}, but its agent does not answer`,
      expectedText,
      suggestUnitRestart(node, 'agent'),
    )
  resetAgentUnreachableTimer(ctx, node)
  if (registeredAgent.id === id) return passVerdict(`${registeredAgent.state}, ${id}`, expectedText)
  return {
    passed: false,
    observed: `${node} is ${registeredAgent.state}, but with the new id ${registeredAgent.id}: any tasks that it ran are lost`,
    differences: [nameNewId(node, registeredAgent.id)],
    expected: expectedText,
    suggestion: suggest`to accept that:  ${gateOverrideCommandTemplate}`,
  }
}

/** Passes once Mesos lists a reinstalled agent by the id on its disk, and by no other. */
export const agentJoinedCheck: GateCheck<'agent-joined'> = async ({ node }, ctx) => {
  const expected = 'registered with the id on its disk'
  const agentIdOnDisk = (
    await runAsRootOnNode(ctx, node, agentIdScript, { purpose: "reading the agent's id", timeoutMs: 15_000 })
  ).trim()
  const registrationsOfNode = (await fetchAgents(ctx)).agents.filter(listed => getAgentName(ctx, listed) === node)
  const agentStanding = registrationsOfNode.find(listed => listed.id === agentIdOnDisk)?.state ?? 'not registered'
  if (agentStanding === 'not registered' || agentStanding === 'not active')
    return failVerdict(`${node} is ${agentStanding}`, expected, suggest`find the cause:  dcosctl status`)
  const oldIdAgent = registrationsOfNode.find(registration => registration.id !== agentIdOnDisk)
  if (!oldIdAgent) return passVerdict(`${agentStanding}, ${agentIdOnDisk}`, expected)
  const suggestion = 'wait: Mesos gives up on it within ten minutes'
  return failVerdict(`${node} is back, but Mesos still waits for its old id ${oldIdAgent.id}`, expected, suggestion)
}

/**
 * Passes once Mesos no longer waits for the agent to register again. If it is marked gone before that, no framework
 * learns that its tasks have ended, so none replaces them (MESOS-9739).
 */
export const agentNotAwaitedCheck: GateCheck<'agent-not-awaited'> = async ({ id }, ctx) => {
  const expectedText = 'unreachable, ten minutes after the change of leader'
  const { agents } = await fetchAgents(ctx)
  return agents.some(candidate => candidate.id === id && isAwaitingReregistration(candidate))
    ? failVerdict('the new leader still waits for it', expectedText)
    : passVerdict('it does not', expectedText)
}

export const agentStateCheck: GateCheck<'agent-state'> = async (check, ctx) => {
  const { node, is: expectedState } = check
  const { mesos: mesosClient, id, agentStatus } = await fetchAgentStatus(ctx, check)
  if (agentStatus === expectedState) return passVerdict(agentStatus, expectedState)
  if (agentStatus === 'draining') {
    const agentTasks = (await fetchMesosTasks(mesosClient)).filter(({ agent }) => agent === id)
    return { passed: false, expected: expectedState, ...(await describeRemainingDrain(ctx, node, agentTasks)) }
  }
  const observed = `${node} is ${agentStatus ?? 'not registered'}`
  const isAbsent = agentStatus === undefined || agentStatus === 'not active'
  const abandonHint = suggest`if somebody else wanted that, end this run:  dcosctl run abandon --reason '…'`
  return failVerdict(observed, expectedState, isAbsent ? suggestUnitRestart(node, 'agent') : abandonHint)
}

/**
 * Describes what an agent's drain still waits for. A drain ends when every framework has acknowledged that its tasks
 * have ended (seen on Mesos 1.12).
 */
async function describeRemainingDrain(
  ctx: ClusterContext,
  node: NodeName,
  agentTasks: readonly MesosTask[],
): Promise<{ readonly observed: string; readonly suggestion: Suggestion; readonly extraSeconds?: number }> {
  const formatTaskOwners = (tasks: readonly MesosTask[]) =>
    formatShortList([...new Set(tasks.map(({ id, framework }) => parseMarathonTaskId(id)?.app ?? framework.name))])
  const runningTasks = agentTasks.filter(({ hasEnded }) => !hasEnded)
  if (runningTasks.length > 0)
    return {
      observed: `${formatCount(runningTasks.length, 'task')} still running on ${node}: ${formatTaskOwners(runningTasks)}`,
      ...(await findLongestGrace(ctx, runningTasks)),
      suggestion: suggest`see why they don't end; if they hang, kill their processes and their executors on ${node}:  ${buildNodeLogsCommand('agent', node)} --since 30m`,
    }
  const absentFramework = agentTasks.find(({ framework }) => !framework.connected)?.framework
  if (absentFramework)
    return {
      observed: `all tasks on ${node} have ended, but the scheduler of ${sanitizeServiceName(absentFramework.name)} is not connected and has not acknowledged it`,
      suggestion: await suggestForAbsentScheduler(ctx, absentFramework),
    }
  // No task is left, which happens after a framework is removed: Mesos then ends the drain only when the agent
  // registers again.
  return {
    observed: `no task is left on ${node}, but Mesos still calls it draining`,
    suggestion: suggest`restart its agent:  dcosctl node exec ${node} --sudo -- systemctl restart ${`${dcosUnits.agent}*`}`,
  }
}

/** A drain gives each task its own grace period. While Marathon has no leader, a later poll finds that. */
async function findLongestGrace(ctx: ClusterContext, tasks: readonly MesosTask[]): Promise<{ extraSeconds?: number }> {
  const appIds = new Set(tasks.flatMap(({ id }) => parseMarathonTaskId(id)?.app ?? []))
  if (appIds.size === 0) return {}
  const apps = await findMarathonLeader(ctx)
    .then(({ marathon }) => fetchAppHealth(marathon))
    .catch(() => [])
  const extraSeconds = Math.max(0, ...apps.filter(({ id }) => appIds.has(id)).map(({ checks }) => checks.graceSeconds))
  return extraSeconds > 0 ? { extraSeconds } : {}
}
