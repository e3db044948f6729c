// Checks that Mesos has lost no task which the run has promised to keep, even if it has a successor by now.

import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import { formatCount, formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { fetchTasksFromAgent, fetchTasksFromMaster } from '../../clients/mesos/task-records.ts'
import { type ClusterContext, createNodeServiceHttpClient } from '../../cluster/context/cluster-context.ts'
import { readCommandStart } from '../../cluster/context/command-start.ts'
import { getLedgerSettings } from '../../cluster/discovery/marathon/ledger-settings.ts'
import { identifyTask, isOfMarathon } from '../../cluster/discovery/marathon/task-snapshot.ts'
import { getMesosLeaderClient } from '../../cluster/discovery/mesos/mesos-leader.ts'
import type { GateCheck } from '../../cluster/gates/checker.ts'
import { nameAbsentAgent } from '../../cluster/gates/mesos/agents-registered.ts'
import { nameTaskEnd } from '../../cluster/gates/mesos/tasks.ts'
import type { GateRunInfo } from '../../engine/ports.ts'
import type { Check } from '../../plan/checks.ts'
import { createExcuseTest } from '../../plan/facts/task-ledger.ts'
import { describeTasks, getTaskOutcome, includesTask, type TaskRecord } from '../../plan/facts/tasks.ts'
import { gateOverrideCommandTemplate } from '../../plan/override.ts'
import type { NodeName } from '../../plan/types.ts'
import { passVerdict } from '../../plan/verdict.ts'
import { parseBackupIdTime } from '../../store/manifest.ts'
import { readLedger } from './ledger.ts'

type TasksKept = Extract<Check, { type: 'tasks-kept' }>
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

export const tasksKeptCheck: GateCheck<'tasks-kept'> = async (tasksKeptParams, ctx, { run }) => {
  const expected = 'no lost task'
  const plannedAgents = tasksKeptParams.agents.filter(({ node }) => !run.dropped.has(node))
  const { tasksByAgentId, silentNodes } = await fetchRecords(ctx, plannedAgents)
  // A run is named like a backup, after its start.
  const runStartSeconds = parseBackupIdTime(run.run ?? '').getTime() / 1000
  const commandNode = tasksKeptParams.isAfterCommand && plannedAgents[0]?.node
  const commandStart = commandNode
    ? ((await readCommandStart(ctx, commandNode, run.run)) ?? runStartSeconds)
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
  const excused = new Set(await listExcused(ctx, run, allLostTasks))
  const unacceptedLostTasks = allLostTasks
    .filter(lost => !excused.has(lost))
    .filter(({ task, agent }) => !includesTask(agent.accepted, task))
    .filter(({ task }) => !tasksKeptParams.acceptedFrameworks.includes(task.framework.id))
    .map(({ task, agent }) => ({ task, node: agent.node, reason: task.state }))
    .filter(lost => !run.accepted?.has(nameTaskEnd(lost)))
  const countText = formatCount(unacceptedLostTasks.length, 'task')
  const lossText = unacceptedLostTasks.some(({ task }) => isEndedByCommand(task))
    ? `${countText} ${unacceptedLostTasks.length === 1 ? 'has' : 'have'} ended since the command began`
    : `Mesos has lost ${countText}`
  if (unacceptedLostTasks.length > 0)
    return {
      passed: false,
      observed: `${lossText}: ${formatShortList(describeTasks(unacceptedLostTasks), '; ')}`,
      expected,
      differences: unacceptedLostTasks.map(nameTaskEnd),
      suggestion: suggest`start them again if their framework doesn't, then go on:  ${gateOverrideCommandTemplate}`,
    }
  if (silentNodes.length > 0) {
    const observed = `the leader has forgotten tasks on ${formatShortList(silentNodes)}, and no agent answers there`
    return { passed: false, unknown: true, observed, expected, differences: silentNodes.map(nameAbsentAgent) }
  }
  const taskOutcomes = [
    ...tasksWithAgent.map(entry => (excused.has(entry) ? 'failed' : getTaskOutcome(entry.task))),
    ...plannedAgents.flatMap(agent => listMissing(agent, tasksByAgentId.get(agent.id))).map(() => 'forgotten'),
  ]
  const outcomeCountTexts = Object.entries(outcomeWords).flatMap(([outcomeKey, outcomeLabel]) => {
    const outcomeTaskCount = taskOutcomes.filter(taskOutcome => taskOutcome === outcomeKey).length
    return outcomeTaskCount === 0 ? [] : [`${outcomeTaskCount} ${outcomeLabel}`]
  })
  const observed = outcomeCountTexts.join(', ') || 'there were no tasks'
  return passVerdict(observed, expected, taskOutcomes.includes('lost') ? `tasks: ${observed}` : undefined)
}

async function listExcused<T extends { readonly task: TaskRecord }>(
  ctx: ClusterContext,
  run: GateRunInfo,
  lost: readonly T[],
): Promise<readonly T[]> {
  if (!lost.some(({ task }) => identifyTask(task).isApp)) return []
  const { ledger, snapshot } = await readLedger(ctx, run, { concerns: () => false })
  const isExcused = createExcuseTest(ledger, snapshot, getLedgerSettings(ctx.file))
  return lost.filter(({ task }) => isExcused({ ...task, ...identifyTask(task) }))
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
