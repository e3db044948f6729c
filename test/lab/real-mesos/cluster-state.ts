// Reads a framework's tasks from a real master's /state, in the form that the simulated Marathon knows.
import { isObject, type Json, listAt, numberAt, objectAt, textAt } from '../services/json.ts'
import type { Task } from '../services/mesos-model.ts'
import { idAt } from './http-api.ts'

/** Those that have lately ended, run or are unreachable. */
export function tasksIn(state: Json, frameworkId: string): readonly Task[] {
  const framework = listAt(state, 'frameworks').find(each => textAt(each, 'id') === frameworkId)
  const agents = listAt(state, 'slaves')
  return ['completed_tasks', 'tasks', 'unreachable_tasks'].flatMap(list =>
    listAt(framework, list).flatMap(task => taskOf(task, agents, list === 'completed_tasks') ?? []),
  )
}

function taskOf(task: Json, agents: readonly Json[], isCompleted: boolean): Task | undefined {
  const state = textAt(task, 'state')
  if (!isCompleted && /^TASK_(STAGING|STARTING)$/.test(state)) return undefined
  const hasEnded = isCompleted || !/^TASK_(RUNNING|KILLING|UNREACHABLE)$/.test(state)
  const agentId = textAt(task, 'slave_id')
  const agent = agents.find(each => textAt(each, 'id') === agentId)
  const statuses = listAt(task, 'statuses')
  const { healthy, timestamp = 0 } = statuses.filter(isObject).at(-1) ?? {}
  const container = objectAt(statuses.at(-1), 'container_status')
  return {
    id: textAt(task, 'id'),
    name: textAt(task, 'name'),
    frameworkId: textAt(task, 'framework_id'),
    agentId,
    state,
    cpus: numberAt(objectAt(task, 'resources'), 'cpus'),
    mem: numberAt(objectAt(task, 'resources'), 'mem'),
    role: textAt(task, 'role'),
    containerId: idAt(container, 'container_id'),
    startingAt: numberAt(statuses[0], 'timestamp'),
    // A result of its health check replaces the status TASK_RUNNING, so the first status stands for its start.
    runningAt: numberAt(statuses[0], 'timestamp'),
    ...(healthy === true && { healthyAt: Number(timestamp) }),
    ...(hasEnded && { endedAt: Number(timestamp) }),
    executorPid: numberAt(container, 'executor_pid'),
    statusUuid: '',
    address: textAt(agent, 'hostname'),
  }
}

/** Returns what constraints can name of an agent or a master, apart from its host: its attributes, `@region` and `@zone`. */
export function fieldsOf(node: Json): Readonly<Record<string, string>> {
  const attributes = Object.entries(objectAt(node, 'attributes')).map(([name, value]) => [name, String(value)])
  const domain = Object.entries(objectAt(objectAt(node, 'domain'), 'fault_domain'))
  return Object.fromEntries([...attributes, ...domain.map(([name, part]) => [`@${name}`, textAt(part, 'name')])])
}
