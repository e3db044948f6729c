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
import type { CheckVerdict, NodeName } from '../../plan/types.ts'
import { passVerdict } from '../../plan/verdict.ts'
import { parseBackupIdTime } from '../../store/manifest.ts'
import { readLedger } from './ledger.ts'

type TasksKept = Extract<Check, { type: 'tasks-kept' }>
type PlannedAgent = TasksKept['agents'][number]

/** The words for a check that passes. A lost task has been accepted by then. */
const outcomeWords = {
  running: 'still running',
  finished: 'finished',
  killed: 'killed by their framework',
  failed: 'failed',
  lost: 'ended as accepted',
  forgotten: 'ended, and Mesos no longer knows how',
} as const

interface TaskOnAgent {
  readonly task: TaskRecord
  readonly agent: PlannedAgent
}

interface LostTask {
  readonly task: TaskRecord
  readonly node: NodeName
  readonly reason: TaskRecord['state']
}

const expected = 'no lost task'

export const tasksKeptCheck: GateCheck<'tasks-kept'> = async (check, ctx, { run }) => {
  const plannedAgents = check.agents.filter(({ node }) => !run.dropped.has(node))
  const records = await fetchRecords(ctx, plannedAgents)
  const silentNodes = records.listSilentNodes()

  // A run is named like a backup, after its start.
  const runStartSeconds = parseBackupIdTime(run.run ?? '').getTime() / 1000
  const commandNode = check.isAfterCommand ? plannedAgents[0]?.node : undefined
  const commandStart = commandNode
    ? ((await readCommandStart(ctx, commandNode, run.run)) ?? runStartSeconds)
    : undefined
  const isEndedByCommand = (task: TaskRecord) => commandStart !== undefined && hasEndedUnaskedSince(task, commandStart)

  // The plan names the tasks that ran when it was made. A later task matters only if the run may have ended it.
  const isJudged = ({ task, agent }: TaskOnAgent): boolean =>
    includesTask(agent.running, task) || wasLostSince(task, runStartSeconds) || isEndedByCommand(task)
  const judgedTasks = records.listTasks().filter(isJudged)

  const lostTasks = judgedTasks.filter(({ task }) => getTaskOutcome(task) === 'lost' || isEndedByCommand(task))
  const excused = new Set(await listExcused(ctx, run, lostTasks))
  const unexcusedLostTasks = lostTasks.filter(lost => !excused.has(lost))
  const unacceptedLostTasks = listUnaccepted(unexcusedLostTasks, check, run)

  if (unacceptedLostTasks.length > 0) return failForLostTasks(unacceptedLostTasks, isEndedByCommand)
  if (silentNodes.length > 0) return answerUnknown(silentNodes)
  return passWithCounts([
    ...judgedTasks.map(entry => (excused.has(entry) ? 'failed' : getTaskOutcome(entry.task))),
    ...plannedAgents.flatMap(agent => records.listMissingIds(agent)).map(() => 'forgotten'),
  ])
}

/** The plan can accept the loss of a task or of all tasks of a framework. An override accepts a loss by its name. */
function listUnaccepted(lostTasks: readonly TaskOnAgent[], check: TasksKept, run: GateRunInfo): readonly LostTask[] {
  return lostTasks
    .filter(({ task, agent }) => !includesTask(agent.accepted, task))
    .filter(({ task }) => !check.acceptedFrameworks.includes(task.framework.id))
    .map(({ task, agent }) => ({ task, node: agent.node, reason: task.state }))
    .filter(lost => !run.accepted?.has(nameTaskEnd(lost)))
}

function failForLostTasks(lost: readonly LostTask[], isEndedByCommand: (task: TaskRecord) => boolean): CheckVerdict {
  const countText = formatCount(lost.length, 'task')
  const lossText = lost.some(({ task }) => isEndedByCommand(task))
    ? `${countText} ${lost.length === 1 ? 'has' : 'have'} ended since the command began`
    : `Mesos has lost ${countText}`

  return {
    passed: false,
    observed: `${lossText}: ${formatShortList(describeTasks(lost), '; ')}`,
    expected,
    differences: lost.map(nameTaskEnd),
    suggestion: suggest`start them again if their framework doesn't, then go on:  ${gateOverrideCommandTemplate}`,
  }
}

function answerUnknown(silentNodes: readonly NodeName[]): CheckVerdict {
  const observed = `the leader has forgotten tasks on ${formatShortList(silentNodes)}, and no agent answers there`
  return { passed: false, unknown: true, observed, expected, differences: silentNodes.map(nameAbsentAgent) }
}

/** Counts the tasks by their outcome. An accepted loss is still worth a warning. */
function passWithCounts(taskOutcomes: readonly string[]): CheckVerdict {
  const countTexts: string[] = []
  for (const [outcome, words] of Object.entries(outcomeWords)) {
    const count = taskOutcomes.filter(taskOutcome => taskOutcome === outcome).length
    if (count > 0) countTexts.push(`${count} ${words}`)
  }

  const observed = countTexts.join(', ') || 'there were no tasks'
  return passVerdict(observed, expected, taskOutcomes.includes('lost') ? `tasks: ${observed}` : undefined)
}

/**
 * Returns the lost tasks of apps that the run is not to blame for: they never ran, are not wanted, or were young and
 * unstable.
 */
async function listExcused(
  ctx: ClusterContext,
  run: GateRunInfo,
  lost: readonly TaskOnAgent[],
): Promise<readonly TaskOnAgent[]> {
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

/**
 * Asks a single agent itself, and the leader about many. Each forgets other tasks, so the other one is asked about any
 * that are missing.
 */
async function fetchRecords(ctx: ClusterContext, agents: readonly PlannedAgent[]): Promise<CollectedRecords> {
  const records = new CollectedRecords(ctx, agents)

  const [firstAgent] = agents
  if (firstAgent && agents.length === 1) {
    const hasAnswered = await records.addFromAgent(firstAgent)
    if (!hasAnswered || records.listIncompleteAgents().length > 0) await records.addFromLeader()
    return records
  }

  await records.addFromLeader()
  await mapParallel(records.listIncompleteAgents(), maxParallelNodes, agent => records.addFromAgent(agent))
  return records
}

/** The tasks of the planned agents, as far as the leader and the agents have been asked. An earlier answer wins. */
class CollectedRecords {
  readonly #ctx: ClusterContext
  readonly #agents: readonly PlannedAgent[]
  /** The inner keys are `FRAMEWORK/TASK`, since a task's id is unique only in its framework. */
  readonly #tasksByAgentId = new Map<string, Map<string, TaskRecord>>()
  readonly #unansweredNodes = new Set<NodeName>()

  constructor(ctx: ClusterContext, agents: readonly PlannedAgent[]) {
    this.#ctx = ctx
    this.#agents = agents
  }

  async addFromLeader(): Promise<void> {
    this.#add(await fetchTasksFromMaster(await getMesosLeaderClient(this.#ctx)))
  }

  /** Returns false if the agent does not answer. */
  async addFromAgent({ node }: PlannedAgent): Promise<boolean> {
    const reply = await fetchTasksFromAgent(createNodeServiceHttpClient(this.#ctx, node, 'agent')).catch(
      () => undefined,
    )
    if (!reply) {
      this.#unansweredNodes.add(node)
      return false
    }

    this.#add(reply.tasks.map(task => markLostInRecovery(task, reply.startedAtSeconds)))
    return true
  }

  listTasks(): readonly TaskOnAgent[] {
    return this.#agents.flatMap(agent => {
      const tasks = this.#tasksByAgentId.get(agent.id)?.values() ?? []
      return [...tasks].map(task => ({ task, agent }))
    })
  }

  /** Returns the agent's planned tasks that have no record. */
  listMissingIds({ id: agentId, running }: PlannedAgent): readonly string[] {
    const knownTasks = this.#tasksByAgentId.get(agentId)
    return running.flatMap(({ framework, ids }) => ids.filter(id => !knownTasks?.has(`${framework}/${id}`)))
  }

  listIncompleteAgents(): readonly PlannedAgent[] {
    return this.#agents.filter(agent => this.listMissingIds(agent).length > 0)
  }

  /** Returns the agents that did not answer, and have a planned task without a record. Nobody can tell how that task is. */
  listSilentNodes(): readonly NodeName[] {
    return this.listIncompleteAgents()
      .map(({ node }) => node)
      .filter(node => this.#unansweredNodes.has(node))
  }

  #add(taskRecords: readonly TaskRecord[]): void {
    for (const [agentId, agentTasks] of Map.groupBy(taskRecords, task => task.agentId)) {
      const newEntries = agentTasks.map(task => [`${task.framework.id}/${task.id}`, task] as const)
      const earlierEntries = this.#tasksByAgentId.get(agentId) ?? []
      this.#tasksByAgentId.set(agentId, new Map([...newEntries, ...earlierEntries]))
    }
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
