// What a restart of its agent does to a task, and what has become of a task afterwards.
import { formatShortList } from '../../base/text/format.ts'
import type { Tolerance } from '../actions/node.ts'
import type { TaskIds } from '../checks.ts'
import type { KeyNote } from '../notes.ts'
import type { NodeName } from '../types.ts'
import { sanitizeName, sanitizeServiceName } from '../values.ts'

/** The names for `--accept`: of the tasks that the plan names, and of those that their frameworks start later. */
export const taskLossRisk = 'task-loss'
export const laterTaskLossRisk = 'later-task-loss'

/** A task as a master or an agent lists it. */
export interface TaskRecord {
  readonly id: string
  readonly agentId: string
  readonly framework: { readonly id: string; readonly name: string; readonly checkpoints: boolean }
  /** Such as `TASK_RUNNING`. */
  readonly state: string
  /** When its executor first reported it, and when its state last changed. In seconds since 1970. */
  readonly startedAt: number | undefined
  readonly changedAt: number | undefined
}

export type TaskOutcome = 'running' | 'finished' | 'killed' | 'failed' | 'lost'

/** TaskState in apache/mesos include/mesos/mesos.proto. All others say that Mesos has lost the task or its agent. */
const outcomesByState: ReadonlyMap<string, TaskOutcome> = new Map([
  ...['STAGING', 'STARTING', 'RUNNING', 'KILLING'].map(activeState => [`TASK_${activeState}`, 'running'] as const),
  ['TASK_FINISHED', 'finished'],
  ['TASK_KILLED', 'killed'],
  ['TASK_FAILED', 'failed'],
  ['TASK_ERROR', 'failed'],
])

export const getTaskOutcome = ({ state }: Pick<TaskRecord, 'state'>): TaskOutcome =>
  outcomesByState.get(state) ?? 'lost'

/** What an agent's host shows about its next restart. */
export interface AgentRestartFacts {
  /** True if the agent is upgraded while it is down, which takes longer. */
  readonly reinstalls: boolean
  readonly recoveryTimeoutSeconds: number
  readonly reregistrationTimeoutSeconds: number
  readonly containerizers: readonly string[]
  /** True if the checkpoints are from another boot. */
  readonly seemsRebooted: boolean
  /** Returns the executor that the agent would recover from its checkpoints. */
  findExecutor(task: TaskRecord): { readonly containerizer: string; readonly stopsWithAgent: boolean } | undefined
}

/** How long an agent may be down. These are our estimates; Mesos' default time-out is 15 minutes. */
const maxDowntimeSeconds = { restart: 60, reinstall: 600 }

/** Mesos' default (EXECUTOR_REREGISTRATION_TIMEOUT). Executors wait up to this long before they try to reconnect. */
const minReregistrationSeconds = 2

/**
 * Returns why a restart of its agent would end a running task, or undefined if the task survives. Sources: apache/mesos
 * Master::exited, Slave::recover, the containerizers' `recover`, and docs/agent-recovery.md.
 * @param agent undefined if the host is not known, and only the framework can decide
 */
export function findWhyRestartEndsTask(task: TaskRecord, agentHost: AgentRestartFacts | undefined): string | undefined {
  if (!task.framework.checkpoints) return 'the framework does not checkpoint'
  if (!agentHost) return undefined
  const executor = agentHost.findExecutor(task)
  if (!executor) return 'the agent has no checkpoint of it'
  if (agentHost.seemsRebooted) return "the agent's checkpoints are from another boot"
  if (executor.stopsWithAgent) return 'systemd stops its executor with the agent'
  if (!agentHost.containerizers.includes(executor.containerizer))
    return `the agent would lack the containerizer ${executor.containerizer}`
  if (agentHost.recoveryTimeoutSeconds < maxDowntimeSeconds[agentHost.reinstalls ? 'reinstall' : 'restart'])
    return `its executor waits only ${agentHost.recoveryTimeoutSeconds} s for the agent`
  if (agentHost.reregistrationTimeoutSeconds < minReregistrationSeconds)
    return `the agent would wait only ${agentHost.reregistrationTimeoutSeconds} s for its executor`
  return undefined
}

export interface EndingTask {
  readonly task: TaskRecord
  readonly node: NodeName
  readonly reason: string
}

/** What a plan knows about the tasks on its agents. */
export interface TaskFacts {
  /** By the id of their agent. */
  readonly idsByAgent: ReadonlyMap<string, TaskIds>
  readonly ending: readonly EndingTask[]
  /** The agents that could not be asked whether their tasks would end. */
  readonly unasked?: readonly NodeName[]
  /** What the plan says of those, and of their services. */
  readonly notes?: readonly KeyNote[]
  readonly tolerance?: Tolerance
  /** The tasks that may end, by the name of their agent. */
  readonly accepted: ReadonlyMap<NodeName, TaskIds>
  readonly acceptedFrameworks: readonly string[]
}

export const toTaskIds = (tasks: readonly TaskRecord[]): TaskIds =>
  [...Map.groupBy(tasks, ({ framework }) => framework.id)].map(([framework, frameworkTasks]) => ({
    framework,
    ids: frameworkTasks.map(({ id }) => id),
  }))

export const includesTask = (
  idGroups: TaskIds,
  { id, framework }: { readonly id: string; readonly framework: { readonly id: string } },
): boolean =>
  idGroups.some(frameworkTaskIds => frameworkTaskIds.framework === framework.id && frameworkTaskIds.ids.includes(id))

export const listFrameworkIds = (endingTasks: readonly EndingTask[]): string[] => [
  ...new Set(endingTasks.map(({ task }) => task.framework.id)),
]

/** Returns a line for each framework and reason, such as `batch: job-1 on a1 (the framework does not checkpoint)`. */
export const describeTasks = (endingTasks: readonly EndingTask[]): readonly string[] =>
  [...Map.groupBy(endingTasks, ({ task, reason }) => `${task.framework.id} ${reason}`).values()].flatMap(sameCause => {
    const names = formatShortList(sameCause.map(({ task, node }) => `${sanitizeName(task.id)} on ${node}`))
    return sameCause
      .slice(0, 1)
      .map(({ task, reason }) => `${sanitizeServiceName(task.framework.name)}: ${names} (${reason})`)
  })
