// Asks Mesos and Marathon which tasks serve, and of which services they are.

import { mapParallel, maxParallelNodes } from '../../../base/parallel.ts'
import type { HttpService } from '../../../clients/http/service.ts'
import { type AppHealth, fetchAppHealth } from '../../../clients/marathon/app-health.ts'
import { fetchLaunchQueue, type LaunchQueueEntry } from '../../../clients/marathon/queue.ts'
import { parseMarathonTaskId } from '../../../clients/marathon/task-id.ts'
import type { MesosAgent } from '../../../clients/mesos/agents.ts'
import { fetchTasksFromAgent } from '../../../clients/mesos/task-records.ts'
import { fetchTasksWithResources, type TaskWithResources } from '../../../clients/mesos/task-resources.ts'
import { isAgentDeactivated } from '../../../plan/facts/agent-status.ts'
import type { Service } from '../../../plan/facts/services.ts'
import type { Doubt } from '../../../plan/facts/serving.ts'
import {
  crashMemorySeconds,
  getServiceKey,
  type SeenTask,
  steadySeconds,
  type TaskSnapshot,
} from '../../../plan/facts/task-ledger.ts'
import { getTaskOutcome, type TaskRecord } from '../../../plan/facts/tasks.ts'
import { nameFrameworkTask, type RunMemory } from '../../../plan/memory.ts'
import type { NodeName } from '../../../plan/types.ts'
import { type ClusterContext, createNodeServiceHttpClient } from '../../context/cluster-context.ts'
import { fetchAgents, getAgentName, getMesosLeaderClient } from '../mesos/mesos-leader.ts'
import { buildServices } from './build-services.ts'
import { getLedgerSettings } from './ledger-settings.ts'
import { findMarathonLeader } from './marathon.ts'
import { fetchDoubts, type RunKnowledge } from './serving-evidence.ts'

type IdentifiedTask = { readonly id: string; readonly framework: { readonly name: string } }

export const isOfMarathon = ({ framework }: Pick<IdentifiedTask, 'framework'>): boolean => framework.name === 'marathon'

/** The tasks of a pod's instance have one name, and so do a task and the one that starts again in its instance. */
export function identifyTask(task: IdentifiedTask): Pick<SeenTask, 'name' | 'service' | 'isApp'> {
  const instance = isOfMarathon(task) ? parseMarathonTaskId(task.id) : undefined
  return instance
    ? { name: `${instance.instanceId} of app ${instance.app}`, service: instance.app, isApp: true }
    : { name: nameFrameworkTask(task.id, task.framework.name), service: task.framework.name }
}

export interface ClusterSnapshot extends TaskSnapshot {
  /** The names of the tasks that don't serve only because their agent has disconnected. */
  readonly cutOff: ReadonlySet<string>
  /** By `getServiceKey`. */
  readonly services: ReadonlyMap<string, Service>
  /** Why instances that run don't serve, by their names. */
  readonly doubts: ReadonlyMap<string, Doubt>
  /** Marathon's launch queue. Empty unless an app lacks a task of the ledger. */
  readonly queue: readonly LaunchQueueEntry[]
  /** The agents that Mesos lists as not connected. */
  readonly absentNodes: ReadonlySet<NodeName>
  /** The agents that get no tasks. */
  readonly drainedNodes: ReadonlySet<NodeName>
}

export async function fetchTaskSnapshot(ctx: ClusterContext, run?: RunKnowledge): Promise<ClusterSnapshot> {
  const [mesosTasks, { agents }, { apps, leader }] = await Promise.all([
    getMesosLeaderClient(ctx).then(fetchTasksWithResources),
    fetchAgents(ctx),
    findMarathonLeader(ctx).then(async leader => ({ leader, apps: await fetchAppHealth(leader.marathon) })),
  ])
  const watched = run?.memory.tasks ?? new Map()

  const nodeById = new Map(agents.map(agent => [agent.id, getAgentName(ctx, agent)]))
  const toSeenTask = (task: TaskWithResources): SeenTask => {
    const { id, agentId, outcome, isServing, holds, startedAt, changedAt } = task
    const node = nodeById.get(agentId) ?? agentId
    const pod = task.sharesVolume && !isOfMarathon(task) && { name: `pod ${task.executorId} of ${task.framework.name}` }
    const identity = { ...identifyTask(task), ...pod, id }
    const flags = { ...(holds && { holds }), ...(task.isEnding && { isEnding: true as const }) }
    return { ...identity, node, outcome, isServing, startedAt, changedAt, ...flags }
  }
  const listed = mesosTasks.map(task => ({ task, seen: toSeenTask(task) }))
  const seen = listed.map(({ seen }) => seen)
  const running = seen.filter(({ outcome }) => outcome === 'running')

  // The tasks of a pod have one name, and serve only together.
  const doubtsById = await fetchDoubts(ctx, { listed, apps, leader }, run)
  const doubts = new Map<string, Doubt>()
  for (const { id, name } of running) {
    const doubt = doubtsById.get(id)
    if (doubt) doubts.set(name, doubt)
  }
  const serving = new Set(running.map(({ name }) => name).filter(name => !doubts.has(name)))

  // For minutes, Mesos and Marathon still count the tasks of an agent that has disconnected.
  const absentNodes = new Set(agents.flatMap(agent => (agent.state === 'not active' ? getAgentName(ctx, agent) : [])))
  for (const agent of agents) if (agent.state !== 'not active') absentNodes.delete(getAgentName(ctx, agent))
  const cutOff = new Set(running.flatMap(({ name, node }) => (absentNodes.has(node) && serving.has(name) ? name : [])))

  const now = Date.now() / 1000
  const listedIds = new Set(mesosTasks.map(({ id }) => id))
  const forgotten = [...listForgottenJobs(watched, seen), ...listEarlierReplicas(running, apps, listedIds, now)]
  const drainedNodes = new Set(agents.filter(isAgentDeactivated).map(agent => getAgentName(ctx, agent)))
  const services = buildServices({ listed, apps, doubts, absentNodes, drainedNodes }, getLedgerSettings(ctx.file))
  return {
    now,
    marathonVersion: leader.info.version,
    instancesByApp: new Map(apps.map(({ id, instances }) => [id, instances])),
    tasks: [
      ...seen.map(task => ({ ...task, isServing: task.isServing && serving.has(task.name) && !cutOff.has(task.name) })),
      ...(await fetchForgottenTasks(ctx, forgotten, agents)),
      ...listForgottenFailures(apps, listedIds),
    ],
    cutOff,
    services,
    doubts,
    queue: await fetchQueueIfLacking(leader.marathon, services, watched),
    absentNodes,
    drainedNodes,
  }
}

/** The reasons only explain a wait, so the snapshot does without them if the queue can't be read. */
async function fetchQueueIfLacking(
  marathon: HttpService,
  services: ClusterSnapshot['services'],
  watched: RunMemory['tasks'],
): Promise<readonly LaunchQueueEntry[]> {
  const isLacking = Map.groupBy(watched.values(), getServiceKey)
    .entries()
    .some(([key, tasks]) => tasks[0]?.isApp && tasks.length > (services.get(key)?.instances.length ?? 0))
  return isLacking ? fetchLaunchQueue(marathon).catch(() => []) : []
}

interface ForgottenTask extends Required<Pick<SeenTask, 'node' | 'holds'>> {
  is(task: TaskRecord): boolean
}

/** Of a job, any finished task of its framework is of interest, since it may be its successor. */
function listForgottenJobs(watched: RunMemory['tasks'], seen: readonly SeenTask[]): readonly ForgottenTask[] {
  const listed = new Set(seen.flatMap(({ name, isApp }) => (isApp ? [] : name)))
  const is = (task: TaskRecord) => task.state === 'TASK_FINISHED' && !identifyTask(task).isApp
  return [...watched].flatMap(([name, { isApp, holds, node }]) =>
    !isApp && holds === 'reservation' && !listed.has(name) ? { node, holds, is } : [],
  )
}

/** If an app has had a failure lately, a young task with a volume may be about to crash like the one before it. */
function listEarlierReplicas(
  running: readonly SeenTask[],
  apps: readonly AppHealth[],
  listedIds: ReadonlySet<string>,
  now: number,
): readonly ForgottenTask[] {
  const hasFailedLately = ({ app }: AppHealth) =>
    now - Date.parse(app?.lastTaskFailure?.timestamp ?? '') / 1000 < crashMemorySeconds
  const failing = new Set(apps.filter(hasFailedLately).map(({ id }) => id))
  return running.flatMap(({ service, isApp, holds, node, startedAt }) => {
    if (!isApp || holds !== 'volume' || !failing.has(service) || now - startedAt >= steadySeconds) return []
    const is = (task: TaskRecord) =>
      !listedIds.has(task.id) && identifyTask(task).service === service && getTaskOutcome(task) !== 'running'
    return { node, holds, is }
  })
}

/** A new leader knows no task that has ended. Its agent still knows how one with a reservation has, and when. */
async function fetchForgottenTasks(
  ctx: ClusterContext,
  forgotten: readonly ForgottenTask[],
  agents: readonly MesosAgent[],
): Promise<readonly SeenTask[]> {
  const byNode = Map.groupBy(forgotten, ({ node }) => node)
  const asked = agents
    .map(agent => ({ ...agent, name: getAgentName(ctx, agent) }))
    .filter(({ name, state }) => byNode.has(name) && state !== 'not active')
  ctx.addAgents(asked)
  const found = await mapParallel(asked, maxParallelNodes, async ({ name: node }) => {
    const own = await fetchTasksFromAgent(createNodeServiceHttpClient(ctx, node, 'agent')).catch(() => undefined)
    return (own?.tasks ?? []).flatMap((task): SeenTask | [] => {
      const { startedAt = 0, changedAt = 0 } = task
      const { holds } = byNode.get(node)?.find(({ is }) => is(task)) ?? {}
      const outcome = getTaskOutcome(task)
      return holds
        ? { ...identifyTask(task), id: task.id, node, holds, outcome, isServing: false, startedAt, changedAt }
        : []
    })
  })
  return found.flat()
}

/**
 * Mesos keeps few ended tasks, and Marathon does not say how long one has lived. Such a failure is taken for a crash,
 * which excuses nothing with a volume: there, the agent is asked.
 */
const listForgottenFailures = (apps: readonly AppHealth[], listedIds: ReadonlySet<string>): readonly SeenTask[] =>
  apps.flatMap(({ id: service, app: { lastTaskFailure: failure } = {} }) => {
    if (!failure || listedIds.has(failure.taskId)) return []
    // Mesos drops a launch whose offer it has taken back, as when the agent is deactivated. That task has never run.
    if (failure.state === 'TASK_DROPPED') return []
    const time = Date.parse(failure.timestamp) / 1000 || 0
    const times = { startedAt: time, changedAt: time }
    return {
      id: failure.taskId,
      name: failure.taskId,
      service,
      isApp: true,
      node: '',
      outcome: 'failed',
      isServing: false,
      ...times,
    }
  })
