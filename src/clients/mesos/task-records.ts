// The tasks that a master or an agent lists, also those that have ended. Read-only.
import { z } from 'zod'
import { getTaskOutcome, type TaskRecord } from '../../plan/facts/tasks.ts'
import { fetchLargeServiceJson, type HttpService } from '../http/service.ts'

const tasksSchema = z
  .array(
    z.object({
      id: z.string(),
      slave_id: z.string().default(''),
      /** An agent lists a task without a state until its executor has it. */
      state: z.string().default('TASK_STAGING'),
      statuses: z.array(z.object({ state: z.string(), timestamp: z.number() })).default([]),
    }),
  )
  .default([])

const frameworkFields = { id: z.string(), name: z.string(), checkpoint: z.boolean() }
type ListedFramework = z.output<z.ZodObject<typeof frameworkFields>>

const toRecords = ({ id, name, checkpoint }: ListedFramework, mesosTasks: z.output<typeof tasksSchema>): TaskRecord[] =>
  mesosTasks.map(task => ({
    id: task.id,
    agentId: task.slave_id,
    framework: { id, name, checkpoints: checkpoint },
    state: task.state,
    startedAt: task.statuses.find(({ state }) => state === 'TASK_STARTING' || state === 'TASK_RUNNING')?.timestamp,
    changedAt: task.statuses.at(-1)?.timestamp,
  }))

/** An agent that is shut down leaves tasks without a last state, and later reports them as completed (seen on 1.11). */
const asEnded = (completedTasks: z.output<typeof tasksSchema>): z.output<typeof tasksSchema> =>
  completedTasks.map(task => (getTaskOutcome(task) === 'running' ? { ...task, state: 'TASK_UNKNOWN' } : task))

const masterFrameworksSchema = z
  .array(
    z.object({ ...frameworkFields, tasks: tasksSchema, unreachable_tasks: tasksSchema, completed_tasks: tasksSchema }),
  )
  .default([])
const masterSchema = z.object({ frameworks: masterFrameworksSchema, completed_frameworks: masterFrameworksSchema })

/**
 * Returns the tasks that the leader knows. Of those that have ended, it keeps the newest, and a new leader has none.
 * @throws UnexpectedResponseError
 */
export async function fetchTasksFromMaster(master: HttpService): Promise<readonly TaskRecord[]> {
  const { frameworks, completed_frameworks: removed } = await fetchLargeServiceJson(master, '/frameworks', masterSchema)
  return [...removed, ...frameworks].flatMap(framework =>
    toRecords(framework, [...asEnded(framework.completed_tasks), ...framework.unreachable_tasks, ...framework.tasks]),
  )
}

const executorsSchema = z
  .array(z.object({ tasks: tasksSchema, queued_tasks: tasksSchema, completed_tasks: tasksSchema }))
  .default([])
const agentFrameworksSchema = z
  .array(z.object({ ...frameworkFields, executors: executorsSchema, completed_executors: executorsSchema }))
  .default([])
const agentSchema = z.object({
  id: z.string().default(''),
  start_time: z.number(),
  frameworks: agentFrameworksSchema,
  completed_frameworks: agentFrameworksSchema,
})

export interface TasksOfAgent {
  /** Undefined if the agent has never registered. */
  readonly id: string | undefined
  /** When the agent's process started, in seconds since 1970. */
  readonly startedAtSeconds: number
  readonly tasks: readonly TaskRecord[]
}

/** Returns the tasks that an agent knows, even while there is no master. @throws UnexpectedResponseError */
export async function fetchTasksFromAgent(agentService: HttpService): Promise<TasksOfAgent> {
  const agentState = await fetchLargeServiceJson(agentService, '/state', agentSchema)
  const getTasksOf = (executors: z.output<typeof executorsSchema>) =>
    executors.flatMap(executor => [...asEnded(executor.completed_tasks), ...executor.queued_tasks, ...executor.tasks])
  const taskRecords = [...agentState.completed_frameworks, ...agentState.frameworks].flatMap(framework =>
    toRecords(framework, [...asEnded(getTasksOf(framework.completed_executors)), ...getTasksOf(framework.executors)]),
  )
  return { id: agentState.id || undefined, startedAtSeconds: agentState.start_time, tasks: taskRecords }
}
