// Checks that no task ends which the operator has not accepted: before an agent goes down, and afterwards.

import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import { formatCount, formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { fetchTasksFromAgent, fetchTasksFromMaster } from '../../clients/mesos/task-records.ts'
import type { Check } from '../../plan/checks.ts'
import {
  describeTasks,
  getTaskOutcome,
  includesTask,
  listFrameworkIds,
  type TaskRecord,
  taskLossRisk,
} from '../../plan/facts/tasks.ts'
import { gateOverrideCommandTemplate } from '../../plan/override.ts'
import type { CheckData, NodeName } from '../../plan/types.ts'
import { parseBackupIdTime } from '../../store/manifest.ts'
import { type ClusterContext, createNodeServiceHttpClient } from '../context/cluster-context.ts'
import { hasInstalled } from '../dcos/node.ts'
import { findEndingTasks } from '../discovery/ending-tasks.ts'
import { fetchAgents, getAgentName, getMesosLeaderClient } from '../discovery/mesos-leader.ts'
import { fetchNodeStatus } from '../discovery/node.ts'
import type { GateCheck } from './checker.ts'

export const tasksSurviveCheck: GateCheck<'tasks-survive'> = async (check, ctx) => {
  const { node, target, accepted, acceptedFrameworks, isRehearsal } = check
  const wanted = 'no task ends but those that you accepted'
  const runningTasks = (await fetchTasks(ctx, node)).filter(task => getTaskOutcome(task) === 'running')
  const tasksToKeep = runningTasks.filter(
    task => !includesTask(accepted, task) && !acceptedFrameworks.includes(task.framework.id),
  )
  // The agent drops a task that it has not handed to its executor yet (Slave::reregisterExecutorTimeout).
  const stagingTasks = tasksToKeep.filter(({ state }) => state === 'TASK_STAGING')
  const startedTasks = tasksToKeep.filter(task => !stagingTasks.includes(task))
  const endingTasks = [
    ...(await findEndingTasks(ctx, node, startedTasks, target !== undefined)),
    ...(isRehearsal ? [] : stagingTasks.map(task => ({ task, node, reason: 'it is still starting' }))),
  ]
  if (endingTasks.length === 0) {
    const acceptedCount = runningTasks.length - tasksToKeep.length
    const acceptedText = acceptedCount > 0 ? `, ${acceptedCount} may end as accepted` : ''
    return { well: true, saw: `${formatCount(tasksToKeep.length, 'task')} will keep running${acceptedText}`, wanted }
  }
  if (target && hasInstalled(await fetchNodeStatus(ctx, node), target))
    return { well: true, saw: `${node} is done already, and is not stopped`, wanted }
  return {
    well: false,
    saw: `${formatCount(endingTasks.length, 'task')} would end: ${formatShortList(describeTasks(endingTasks), '; ')}`,
    wanted,
    affected: listFrameworkIds(endingTasks),
    remedy: isRehearsal
      ? suggest`wait until they have finished, or accept their end:  --accept ${taskLossRisk} --reason '…'`
      : suggest`resume when they have finished, or let them end:  ${gateOverrideCommandTemplate}`,
  }
}

/** Asks the agent, whose answer is small. If it hangs or is down, the leader knows its tasks too. */
async function fetchTasks(ctx: ClusterContext, node: NodeName): Promise<readonly TaskRecord[]> {
  const agentState = await fetchTasksFromAgent(createNodeServiceHttpClient(ctx, node, 'agent')).catch(() => undefined)
  if (agentState) return agentState.tasks
  const [{ agents }, clusterTasks] = await Promise.all([
    fetchAgents(ctx),
    getMesosLeaderClient(ctx).then(fetchTasksFromMaster),
  ])
  // An agent that has disconnected is down already, and a restart can only help its tasks.
  const agentIds = agents.flatMap(agent =>
    getAgentName(ctx, agent) === node && agent.standing !== 'not active' ? [agent.id] : [],
  )
  return clusterTasks.filter(({ agentId }) => agentIds.includes(agentId))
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

export const tasksKeptCheck: GateCheck<'tasks-kept'> = async (check, ctx, _signal, _again, runInfo) => {
  const expectedText = 'no lost task'
  const plannedAgents = check.agents.filter(({ node }) => !runInfo?.dropped.has(node))
  const tasksByAgentId = await fetchRecords(ctx, plannedAgents)
  // A run is named like a backup, after its start.
  const runStartSeconds = parseBackupIdTime(runInfo?.run ?? '').getTime() / 1000
  const tasksWithAgent = plannedAgents.flatMap(agent =>
    [...(tasksByAgentId.get(agent.id)?.values() ?? [])]
      .filter(task => includesTask(agent.running, task) || wasLostSince(task, runStartSeconds))
      .map(task => ({ task, agent })),
  )
  const allLostTasks = tasksWithAgent.filter(({ task }) => getTaskOutcome(task) === 'lost')
  const gateOverrides = (allLostTasks.length > 0 && runInfo?.listOverridden?.()) || []
  const isTaskOverridden = ({ framework }: TaskRecord, node: string): boolean =>
    gateOverrides.some(
      ({ check, affectedIds }) =>
        listAgentsOfTaskCheck(check).includes(node) && (affectedIds?.includes(framework.id) ?? true),
    )
  const lostTasks = allLostTasks
    .filter(({ task, agent }) => !includesTask(agent.accepted, task) && !isTaskOverridden(task, agent.node))
    .filter(({ task }) => !check.acceptedFrameworks.includes(task.framework.id))
    .map(({ task, agent }) => ({ task, node: agent.node, reason: task.state }))
  if (lostTasks.length > 0)
    return {
      well: false,
      saw: `Mesos has lost ${formatCount(lostTasks.length, 'task')}: ${formatShortList(describeTasks(lostTasks), '; ')}`,
      wanted: expectedText,
      affected: listFrameworkIds(lostTasks),
      remedy: suggest`start them again if their framework doesn't, then go on:  ${gateOverrideCommandTemplate}`,
    }
  const taskOutcomes = [
    ...tasksWithAgent.map(({ task }) => getTaskOutcome(task)),
    ...plannedAgents.flatMap(agent => listMissing(agent, tasksByAgentId.get(agent.id))).map(() => 'forgotten'),
  ]
  const countTexts = Object.entries(outcomeWords).flatMap(([outcome, outcomeLabel]) => {
    const taskCount = taskOutcomes.filter(taskOutcome => taskOutcome === outcome).length
    return taskCount === 0 ? [] : [`${taskCount} ${outcomeLabel}`]
  })
  const saw = countTexts.join(', ') || 'there were no tasks'
  return { well: true, saw, wanted: expectedText, ...(taskOutcomes.includes('lost') && { warning: `tasks: ${saw}` }) }
}

/** A task that was launched while its agent was away has never run, and has lost nothing. */
const wasLostSince = (task: TaskRecord, sinceSeconds: number): boolean =>
  getTaskOutcome(task) === 'lost' && task.startedAt !== undefined && (task.changedAt ?? 0) > sinceSeconds

/** Whoever overrides a gate about one agent's tasks has accepted the loss that it named, and is not asked again. */
function listAgentsOfTaskCheck(check: CheckData | Check): readonly string[] {
  if (check.ask === 'tasks-survive' && 'node' in check) return [check.node]
  return check.ask === 'tasks-kept' && 'acceptedFrameworks' in check && 'agents' in check
    ? check.agents.map(({ node }) => node)
    : []
}

type TasksByKey = Map<string, TaskRecord>

const listMissing = ({ running }: PlannedAgent, knownTasks: TasksByKey | undefined): readonly string[] =>
  running.flatMap(({ framework, ids }) => ids.filter(taskId => !knownTasks?.has(`${framework}/${taskId}`)))

/**
 * Returns the tasks by the id of their agent. Asks a single agent itself, and the leader about many. Each forgets other
 * tasks, so the other one is asked about any that are missing.
 */
async function fetchRecords(
  ctx: ClusterContext,
  agents: readonly PlannedAgent[],
): Promise<ReadonlyMap<string, TasksByKey>> {
  const tasksByAgentId = new Map<string, TasksByKey>()
  const addTasks = (tasks: readonly TaskRecord[]): void => {
    for (const [agentId, agentTasks] of Map.groupBy(tasks, task => task.agentId)) {
      const newEntries = agentTasks.map(task => [`${task.framework.id}/${task.id}`, task] as const)
      tasksByAgentId.set(agentId, new Map([...newEntries, ...(tasksByAgentId.get(agentId) ?? [])]))
    }
  }
  const queryLeader = async (): Promise<void> => addTasks(await fetchTasksFromMaster(await getMesosLeaderClient(ctx)))
  const queryAgent = async ({ node }: PlannedAgent): Promise<boolean> => {
    const agentState = await fetchTasksFromAgent(createNodeServiceHttpClient(ctx, node, 'agent')).catch(() => undefined)
    addTasks(agentState?.tasks.map(task => markLostInRecovery(task, agentState.startedAtSeconds)) ?? [])
    return agentState !== undefined
  }
  const listIncompleteAgents = () => agents.filter(agent => listMissing(agent, tasksByAgentId.get(agent.id)).length > 0)
  const [firstAgent, ...otherAgents] = agents
  if (firstAgent && otherAgents.length === 0) {
    if (!(await queryAgent(firstAgent)) || listIncompleteAgents().length > 0) await queryLeader()
  } else {
    await queryLeader()
    await mapParallel(listIncompleteAgents(), maxParallelNodes, queryAgent)
  }
  return tasksByAgentId
}

/** An agent waits at most this long for its executors (MAX_EXECUTOR_REREGISTRATION_TIMEOUT). */
const maxRecoverySeconds = 15

/** An agent that finds an executor dead when it starts reports its tasks as failed (Slave::executorTerminated). */
function markLostInRecovery(task: TaskRecord, agentStartedAt: number): TaskRecord {
  const { state, startedAt = agentStartedAt, changedAt = 0 } = task
  const isInRecovery =
    startedAt < agentStartedAt && changedAt >= agentStartedAt && changedAt < agentStartedAt + maxRecoverySeconds
  return state === 'TASK_FAILED' && isInRecovery ? { ...task, state: 'TASK_FAILED while its agent recovered' } : task
}
