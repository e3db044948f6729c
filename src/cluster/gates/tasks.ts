// Checks that no task ends which the operator has not accepted: before an agent goes down, and afterwards.

import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import { formatCount, formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { fetchTasksFromAgent, fetchTasksFromMaster } from '../../clients/mesos/task-records.ts'
import type { Check } from '../../plan/checks.ts'
import {
  describeTasks,
  type EndingTask,
  getTaskOutcome,
  includesTask,
  listFrameworkIds,
  type TaskRecord,
  taskLossRisk,
} from '../../plan/facts/tasks.ts'
import { nameFrameworkTask } from '../../plan/memory.ts'
import { gateOverrideCommandTemplate } from '../../plan/override.ts'
import type { CheckData, CheckVerdict, NodeName } from '../../plan/types.ts'
import { parseBackupIdTime } from '../../store/manifest.ts'
import { type ClusterContext, createNodeServiceHttpClient } from '../context/cluster-context.ts'
import { readCommandStart } from '../context/command-start.ts'
import { hasInstalled } from '../dcos/node.ts'
import { findEndingTasks } from '../discovery/ending-tasks.ts'
import { fetchAgents, getAgentName, getMesosLeaderClient } from '../discovery/mesos-leader.ts'
import { fetchNodeStatus } from '../discovery/node.ts'
import { isOfMarathon } from '../discovery/task-snapshot.ts'
import { nameAbsentAgent } from './agents-registered.ts'
import type { GateCheck } from './checker.ts'

/** One name for both gates, since whoever lets a task end is not asked again once it has. */
const nameTaskEnd = ({ task }: EndingTask): string => `the end of ${nameFrameworkTask(task.id, task.framework.name)}`

/** Also returns the tasks that may end, with an acceptance or without. */
export async function checkTasksSurvive(
  ctx: ClusterContext,
  { node, target, accepted, acceptedFrameworks, isRehearsal }: Extract<Check, { ask: 'tasks-survive' }>,
): Promise<{ readonly verdict: CheckVerdict; readonly mayEnd: readonly TaskRecord[] }> {
  const wanted = 'no task ends but those that you accepted'
  const runningTasks = (await fetchTasks(ctx, node)).filter(task => getTaskOutcome(task) === 'running')
  const protectedTasks = runningTasks.filter(
    task => !includesTask(accepted, task) && !acceptedFrameworks.includes(task.framework.id),
  )
  // The agent drops a task that it has not handed to its executor yet (Slave::reregisterExecutorTimeout).
  const stagingTasks = protectedTasks.filter(({ state }) => state === 'TASK_STAGING')
  const nonStagingTasks = protectedTasks.filter(task => !stagingTasks.includes(task))
  const endingTasks = [
    ...(await findEndingTasks(ctx, node, nonStagingTasks, target !== undefined)),
    ...(isRehearsal ? [] : stagingTasks.map(task => ({ task, node, reason: 'it is still starting' }))),
  ]
  const mayEnd = [
    ...runningTasks.filter(task => !protectedTasks.includes(task)),
    ...endingTasks.map(({ task }) => task),
  ]
  if (endingTasks.length === 0) {
    const mayEndSuffix = mayEnd.length > 0 ? `, ${mayEnd.length} may end as accepted` : ''
    const saw = `${formatCount(protectedTasks.length, 'task')} will keep running${mayEndSuffix}`
    return { verdict: { well: true, saw, wanted }, mayEnd }
  }
  if (target && hasInstalled(await fetchNodeStatus(ctx, node), target))
    return { verdict: { well: true, saw: `${node} is done already, and is not stopped`, wanted }, mayEnd: [] }
  const verdict: CheckVerdict = {
    well: false,
    saw: `${formatCount(endingTasks.length, 'task')} would end: ${formatShortList(describeTasks(endingTasks), '; ')}`,
    wanted,
    affected: listFrameworkIds(endingTasks),
    differences: endingTasks.map(nameTaskEnd),
    remedy: isRehearsal
      ? suggest`wait until they have finished, or accept their end:  --accept ${taskLossRisk} --reason '…'`
      : suggest`resume when they have finished, or let them end:  ${gateOverrideCommandTemplate}`,
  }
  return { verdict, mayEnd }
}

/** Asks the agent, whose answer is small. If it hangs or is down, the leader knows its tasks too. */
async function fetchTasks(ctx: ClusterContext, node: NodeName): Promise<readonly TaskRecord[]> {
  const agentReport = await fetchTasksFromAgent(createNodeServiceHttpClient(ctx, node, 'agent')).catch(() => undefined)
  if (agentReport) return agentReport.tasks
  const [{ agents: allAgents }, clusterTasks] = await Promise.all([
    fetchAgents(ctx),
    getMesosLeaderClient(ctx).then(fetchTasksFromMaster),
  ])
  // An agent that has disconnected is down already, and a restart can only help its tasks.
  const agentIdsOfNode = allAgents.flatMap(listedAgent =>
    getAgentName(ctx, listedAgent) === node && listedAgent.standing !== 'not active' ? [listedAgent.id] : [],
  )
  return clusterTasks.filter(({ agentId }) => agentIdsOfNode.includes(agentId))
}

type TasksKept = Extract<Check, { ask: 'tasks-kept' }>
type PlannedAgent = TasksKept['agents'][number]

/** For a check that passes, in which every lost task was accepted. */
const outcomeWords = {
  running: 'still running',
  finished: 'finished',
  killed: 'killed by their framework',
  failed: 'failed',
  lost: 'ended as accepted',
  forgotten: 'ended, and Mesos no longer knows how',
} as const

export const tasksKeptCheck: GateCheck<'tasks-kept'> = async (tasksKeptParams, ctx, _signal, _again, activeRunInfo) => {
  const wanted = 'no lost task'
  const plannedAgents = tasksKeptParams.agents.filter(({ node }) => !activeRunInfo?.dropped.has(node))
  const { tasksByAgentId, silentNodes } = await fetchRecords(ctx, plannedAgents)
  // A run is named like a backup, after its start.
  const runStartSeconds = parseBackupIdTime(activeRunInfo?.run ?? '').getTime() / 1000
  const commandNode = tasksKeptParams.isAfterCommand && plannedAgents[0]?.node
  const commandStart = commandNode
    ? ((await readCommandStart(ctx, commandNode, activeRunInfo?.run)) ?? runStartSeconds)
    : undefined
  const isEndedByCommand = (task: TaskRecord) => commandStart !== undefined && hasEndedUnaskedSince(task, commandStart)
  const tasksWithAgent = plannedAgents.flatMap(plannedAgent =>
    [...(tasksByAgentId.get(plannedAgent.id)?.values() ?? [])]
      .filter(
        task =>
          includesTask(plannedAgent.running, task) || wasLostSince(task, runStartSeconds) || isEndedByCommand(task),
      )
      .map(task => ({ task, agent: plannedAgent })),
  )
  const allLostTasks = tasksWithAgent.filter(({ task }) => getTaskOutcome(task) === 'lost' || isEndedByCommand(task))
  const gateOverrides = (allLostTasks.length > 0 && activeRunInfo?.listOverridden?.()) || []
  const hasLossOverride = ({ framework }: TaskRecord, agentName: string): boolean =>
    gateOverrides.some(
      ({ check: overriddenCheck, affectedIds: frameworkIds }) =>
        listAgentsOfTaskCheck(overriddenCheck).includes(agentName) && frameworkIds?.includes(framework.id),
    )
  const unacceptedLostTasks = allLostTasks
    .filter(({ task, agent }) => !includesTask(agent.accepted, task) && !hasLossOverride(task, agent.node))
    .filter(({ task }) => !tasksKeptParams.acceptedFrameworks.includes(task.framework.id))
    .map(({ task, agent }) => ({ task, node: agent.node, reason: task.state }))
    .filter(lost => !activeRunInfo?.accepted?.has(nameTaskEnd(lost)))
  const countText = formatCount(unacceptedLostTasks.length, 'task')
  const lossText = unacceptedLostTasks.some(({ task }) => isEndedByCommand(task))
    ? `${countText} ${unacceptedLostTasks.length === 1 ? 'has' : 'have'} ended since the command began`
    : `Mesos has lost ${countText}`
  if (unacceptedLostTasks.length > 0)
    return {
      well: false,
      saw: `${lossText}: ${formatShortList(describeTasks(unacceptedLostTasks), '; ')}`,
      wanted,
      affected: listFrameworkIds(unacceptedLostTasks),
      differences: unacceptedLostTasks.map(nameTaskEnd),
      remedy: suggest`start them again if their framework doesn't, then go on:  ${gateOverrideCommandTemplate}`,
    }
  if (silentNodes.length > 0) {
    const saw = `the leader has forgotten tasks on ${formatShortList(silentNodes)}, and no agent answers there`
    return { well: false, unknown: true, saw, wanted, differences: silentNodes.map(nameAbsentAgent) }
  }
  const taskOutcomes = [
    ...tasksWithAgent.map(({ task }) => getTaskOutcome(task)),
    ...plannedAgents.flatMap(agent => listMissing(agent, tasksByAgentId.get(agent.id))).map(() => 'forgotten'),
  ]
  const outcomeCountTexts = Object.entries(outcomeWords).flatMap(([outcomeKey, outcomeLabel]) => {
    const outcomeTaskCount = taskOutcomes.filter(taskOutcome => taskOutcome === outcomeKey).length
    return outcomeTaskCount === 0 ? [] : [`${outcomeTaskCount} ${outcomeLabel}`]
  })
  const saw = outcomeCountTexts.join(', ') || 'there were no tasks'
  return { well: true, saw, wanted, ...(taskOutcomes.includes('lost') && { warning: `tasks: ${saw}` }) }
}

/** A task that was launched while its agent was away has never run, and has lost nothing. */
const wasLostSince = (task: TaskRecord, sinceEpochSeconds: number): boolean =>
  getTaskOutcome(task) === 'lost' && task.startedAt !== undefined && (task.changedAt ?? 0) > sinceEpochSeconds

/** When Docker stops a container, its task fails, or finishes if it exits with 0. Only a job is meant to finish. */
function hasEndedUnaskedSince(task: TaskRecord, sinceEpochSeconds: number): boolean {
  const { startedAt = sinceEpochSeconds, changedAt = 0 } = task
  const outcome = getTaskOutcome(task)
  const isUnasked = outcome === 'failed' || (outcome === 'finished' && isOfMarathon(task))
  return isUnasked && startedAt < sinceEpochSeconds && changedAt >= sinceEpochSeconds
}

/** Up to 0.8.0, an override of such a gate accepted the loss of whole frameworks on these agents. */
function listAgentsOfTaskCheck(overriddenCheck: CheckData | Check): readonly string[] {
  if (overriddenCheck.ask === 'tasks-survive' && 'node' in overriddenCheck) return [overriddenCheck.node]
  return overriddenCheck.ask === 'tasks-kept' && 'acceptedFrameworks' in overriddenCheck && 'agents' in overriddenCheck
    ? overriddenCheck.agents.map(({ node }) => node)
    : []
}

type TasksByKey = Map<string, TaskRecord>

const listMissing = ({ running: plannedTasks }: PlannedAgent, knownTasks: TasksByKey | undefined): readonly string[] =>
  plannedTasks.flatMap(({ framework, ids }) => ids.filter(plannedId => !knownTasks?.has(`${framework}/${plannedId}`)))

/**
 * Returns the tasks by the id of their agent. Asks a single agent itself, and the leader about many. Each forgets other
 * tasks, so the other one is asked about any that are missing.
 */
async function fetchRecords(
  ctx: ClusterContext,
  agents: readonly PlannedAgent[],
): Promise<{ readonly tasksByAgentId: ReadonlyMap<string, TasksByKey>; readonly silentNodes: readonly NodeName[] }> {
  const unanswered = new Set<NodeName>()
  const tasksByAgentId = new Map<string, TasksByKey>()
  const addTasks = (taskRecords: readonly TaskRecord[]): void => {
    for (const [agentId, agentTasks] of Map.groupBy(taskRecords, task => task.agentId)) {
      const taskEntriesByKey = agentTasks.map(task => [`${task.framework.id}/${task.id}`, task] as const)
      tasksByAgentId.set(agentId, new Map([...taskEntriesByKey, ...(tasksByAgentId.get(agentId) ?? [])]))
    }
  }
  const addFromLeader = async (): Promise<void> => addTasks(await fetchTasksFromMaster(await getMesosLeaderClient(ctx)))
  const addFromAgent = async ({ node }: PlannedAgent): Promise<boolean> => {
    const agentReply = await fetchTasksFromAgent(createNodeServiceHttpClient(ctx, node, 'agent')).catch(() => undefined)
    addTasks(agentReply?.tasks.map(task => markLostInRecovery(task, agentReply.startedAtSeconds)) ?? [])
    if (!agentReply) unanswered.add(node)
    return agentReply !== undefined
  }
  const listIncompleteAgents = () => agents.filter(agent => listMissing(agent, tasksByAgentId.get(agent.id)).length > 0)
  const [firstAgent, ...remainingAgents] = agents
  if (firstAgent && remainingAgents.length === 0) {
    if (!(await addFromAgent(firstAgent)) || listIncompleteAgents().length > 0) await addFromLeader()
  } else {
    await addFromLeader()
    await mapParallel(listIncompleteAgents(), maxParallelNodes, addFromAgent)
  }
  return {
    tasksByAgentId,
    silentNodes: listIncompleteAgents().flatMap(({ node }) => (unanswered.has(node) ? node : [])),
  }
}

/** An agent waits at most this long for its executors (MAX_EXECUTOR_REREGISTRATION_TIMEOUT). */
const maxRecoverySeconds = 15

/** An agent that finds an executor dead when it starts reports its tasks as failed (Slave::executorTerminated). */
function markLostInRecovery(task: TaskRecord, agentStartedAt: number): TaskRecord {
  const { state, startedAt = agentStartedAt, changedAt = 0 } = task
  const isFromRecovery =
    startedAt < agentStartedAt && changedAt >= agentStartedAt && changedAt < agentStartedAt + maxRecoverySeconds
  return state === 'TASK_FAILED' && isFromRecovery ? { ...task, state: 'TASK_FAILED while its agent recovered' } : task
}
