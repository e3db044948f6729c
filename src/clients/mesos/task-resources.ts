// The leader's tasks with their reservations and volumes, which only the operator API shows. Read-only.
import { z } from 'zod'
import { getTaskOutcome, type TaskOutcome } from '../../plan/facts/tasks.ts'
import type { HttpService } from '../http/service.ts'
import { queryOperatorApi } from './operator-call.ts'

const idSchema = z.object({ value: z.string() })

const resourceSchema = z.object({
  /** Before Mesos 1.4, only the role shows a static reservation. */
  role: z.string().default('*'),
  reservations: z.array(z.object({})).default([]),
  disk: z.object({ persistence: z.object({}).optional() }).optional(),
})

const statusSchema = z.object({
  timestamp: z.number().default(0),
  healthy: z.boolean().optional(),
  /** The readiness check of an SDK service. It has no exit code before its first result. */
  check_status: z
    .object({ type: z.string(), command: z.object({ exit_code: z.number().optional() }) })
    .partial()
    .optional(),
})

const taskSchema = z.object({
  name: z.string().default(''),
  task_id: idSchema,
  framework_id: idSchema,
  agent_id: idSchema,
  executor_id: idSchema.optional(),
  state: z.string(),
  resources: z.array(resourceSchema).default([]),
  health_check: z.object({}).optional(),
  statuses: z.array(statusSchema).default([]),
})
type Task = z.output<typeof taskSchema>
const tasksSchema = z.object({
  get_tasks: z.object({ tasks: z.array(taskSchema).default([]), completed_tasks: z.array(taskSchema).default([]) }),
})

const executorsSchema = z.object({
  get_executors: z.object({
    executors: z
      .array(
        z.object({
          agent_id: idSchema,
          executor_info: z.object({
            executor_id: idSchema,
            framework_id: idSchema.optional(),
            resources: z.array(resourceSchema).default([]),
          }),
        }),
      )
      .default([]),
  }),
})

const frameworkListSchema = z
  .array(z.object({ framework_info: z.object({ id: idSchema, name: z.string() }) }))
  .default([])
const frameworksSchema = z.object({
  get_frameworks: z.object({ frameworks: frameworkListSchema, completed_frameworks: frameworkListSchema }),
})

export interface TaskWithResources {
  readonly id: string
  /** A task that replaces another one has its name, such as `node-0-server`. */
  readonly name: string
  readonly executorId: string | undefined
  readonly agentId: string
  readonly framework: { readonly id: string; readonly name: string }
  readonly outcome: TaskOutcome
  /** It runs, and passes its health check and its `COMMAND` check, if it has them. */
  readonly isServing: boolean
  /** It was told to end, and still runs. */
  readonly isEnding: boolean
  readonly holds: 'volume' | 'reservation' | undefined
  /** Its volume is that of its executor, which the other tasks of its pod share. */
  readonly sharesVolume: boolean
  /** In seconds since 1970. */
  readonly startedAt: number
  readonly changedAt: number
}

/** A replica may have lost its health check in an update, and then never gets a result. */
const firstHealthResultSeconds = 300

/** The replicas of a service have one kind, such as `kafka-0-broker` and `kafka-1-broker`. */
const getKind = ({ framework_id: framework, name }: Task): string =>
  `${framework.value} ${name.replaceAll(/\d+/g, '0')}`

const hasVolume = ({ resources }: Pick<Task, 'resources'>): boolean =>
  resources.some(({ disk }) => disk?.persistence !== undefined)

/**
 * Returns a function that tells whether a task without a health result is going to get one. Mesos lists a task's check
 * only since 1.8 (apache/mesos include/mesos/v1/mesos.proto), so a young task is judged by the other replicas, such as
 * `kafka-0-broker` by `kafka-1-broker`.
 */
function expectHealthResults(tasks: readonly Task[]): (task: Task) => boolean {
  const hasUnlistedCheck = (task: Task) =>
    !task.health_check && task.statuses.some(({ healthy }) => healthy !== undefined)
  const checkedKinds = new Set(tasks.filter(hasUnlistedCheck).map(getKind))
  const isYoung = ({ statuses }: Task) =>
    Date.now() / 1000 - (statuses.at(-1)?.timestamp ?? 0) < firstHealthResultSeconds
  return task => task.health_check !== undefined || (isYoung(task) && checkedKinds.has(getKind(task)))
}

/** Returns the tasks that run, and those that have lately ended. @throws UnexpectedResponseError */
export async function fetchTasksWithResources(master: HttpService): Promise<readonly TaskWithResources[]> {
  // The volume of a pod is among the resources of its executor (mesosphere/dcos-commons VolumeEvaluationStage.java,
  // mesosphere/marathon TaskGroupBuilder.scala). Executors come first, since one may end before its tasks are listed.
  const { executors } = (await queryOperatorApi(master, 'GET_EXECUTORS', executorsSchema)).get_executors
  const withVolume = new Set(
    executors.flatMap(({ agent_id: agent, executor_info: info }) =>
      hasVolume(info) ? `${agent.value} ${info.framework_id?.value} ${info.executor_id.value}` : [],
    ),
  )
  const isInPodWithVolume = (task: Task): boolean =>
    withVolume.has(`${task.agent_id.value} ${task.framework_id.value} ${task.executor_id?.value}`)
  const [{ get_tasks: tasks }, { get_frameworks: frameworks }] = await Promise.all([
    queryOperatorApi(master, 'GET_TASKS', tasksSchema),
    queryOperatorApi(master, 'GET_FRAMEWORKS', frameworksSchema),
  ])
  const nameById = new Map(
    [...frameworks.frameworks, ...frameworks.completed_frameworks].map(({ framework_info: { id, name } }) => [
      id.value,
      name,
    ]),
  )
  // Marathon counts its healthy tasks itself, and names that differ in a number are different apps.
  const isOfOtherFramework = (task: Task) => nameById.get(task.framework_id.value) !== 'marathon'
  const expectsResult = expectHealthResults([...tasks.tasks, ...tasks.completed_tasks].filter(isOfOtherFramework))
  // Mesos forgets an executor that has ended.
  const kindsWithVolume = new Set(tasks.tasks.filter(isInPodWithVolume).filter(isOfOtherFramework).map(getKind))
  const convert = (task: Task, isCompleted: boolean): TaskWithResources => {
    const { timestamp = 0, healthy = !expectsResult(task), check_status: check } = task.statuses.at(-1) ?? {}
    const isReady = check?.type !== 'COMMAND' || check.command?.exit_code === 0
    const hasEnded = isCompleted || getTaskOutcome(task) !== 'running'
    const sharesVolume = isInPodWithVolume(task) || (hasEnded && kindsWithVolume.has(getKind(task)))
    const hasReservation = task.resources.some(({ role, reservations }) => role !== '*' || reservations.length > 0)
    // An executor that kills its task for a failed health check says so (apache/mesos src/launcher/executor.cpp).
    const outcome =
      task.state === 'TASK_KILLED' && task.statuses.at(-1)?.healthy === false ? 'failed' : getTaskOutcome(task)
    return {
      id: task.task_id.value,
      name: task.name,
      executorId: task.executor_id?.value,
      agentId: task.agent_id.value,
      framework: {
        id: task.framework_id.value,
        name: nameById.get(task.framework_id.value) ?? task.framework_id.value,
      },
      // An agent that is shut down leaves tasks without a last state.
      outcome: isCompleted && outcome === 'running' ? 'lost' : outcome,
      isServing: !isCompleted && task.state === 'TASK_RUNNING' && healthy && isReady,
      isEnding: !isCompleted && task.state === 'TASK_KILLING',
      holds: sharesVolume || hasVolume(task) ? 'volume' : hasReservation ? 'reservation' : undefined,
      sharesVolume,
      startedAt: task.statuses[0]?.timestamp ?? 0,
      changedAt: timestamp,
    }
  }
  return [...tasks.tasks.map(task => convert(task, false)), ...tasks.completed_tasks.map(task => convert(task, true))]
}
