// Finds the tasks that Marathon calls running although Mesos does not have them, as after it has dropped updates.

import { setTimeout as pause } from 'node:timers/promises'
import { formatCount, formatShortList } from '../../../base/text/format.ts'
import { type Suggestion, suggest } from '../../../base/text/suggestion.ts'
import { fetchAppStatuses, type MarathonAppStatus } from '../../../clients/marathon/marathon.ts'
import { parseMarathonTaskId } from '../../../clients/marathon/task-id.ts'
import { isAwaitingReregistration } from '../../../clients/mesos/agents.ts'
import { fetchTasksFromMaster } from '../../../clients/mesos/task-records.ts'
import { getTaskOutcome } from '../../../plan/facts/tasks.ts'
import type { NodeName } from '../../../plan/types.ts'
import { sanitizeServiceName } from '../../../plan/values.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import type { RegisteredFrameworks } from '../mesos/frameworks.ts'
import { fetchAgents, getMesosLeaderClient } from '../mesos/mesos-leader.ts'
import { findMarathonLeader } from './marathon.ts'

/** An app or a pod, and how many of its running instances don't exist. */
export interface GhostTasks {
  readonly appId: string
  readonly count: number
}

/** A busy Marathon has heard of a task's end by then. */
const taskUpdateSeconds = 30
const secondLookMs = 2000

/** Counts as Mesos does, where each container of a pod is a task. */
export const countRunningTasks = (apps: readonly MarathonAppStatus[]): number =>
  apps.reduce((total, { tasksRunning, containerCount = 1 }) => total + tasksRunning * containerCount, 0)

/**
 * Reads the list of all tasks, which is large, only if Marathon counts more of them than Mesos.
 * @param countOfMarathon from `countRunningTasks`
 */
export async function findGhostTasks(
  ctx: ClusterContext,
  { marathon }: RegisteredFrameworks,
  countOfMarathon: number,
): Promise<readonly GhostTasks[]> {
  if (!marathon?.canLaunchTasks || countOfMarathon <= marathon.runningTasks) return []

  const first = await compareInstances(ctx, marathon.id)
  if (first.length === 0) return []

  // Mesos keeps only the last 1000 tasks that have ended, and their times are those of other clocks.
  await pause(secondLookMs)
  const second = await compareInstances(ctx, marathon.id)
  return second.filter(({ appId }) => first.some(earlier => earlier.appId === appId))
}

/** Asks Marathon first, so each task that it counts either runs in Mesos' answer, or has only just ended. */
async function compareInstances(ctx: ClusterContext, frameworkId: string): Promise<readonly GhostTasks[]> {
  const apps = await fetchAppStatuses((await findMarathonLeader(ctx)).marathon)
  // A new leader does not know the tasks of the agents that have not returned yet.
  if ((await fetchAgents(ctx)).agents.some(isAwaitingReregistration)) return []
  const tasks = await fetchTasksFromMaster(await getMesosLeaderClient(ctx))

  const endedSince = Date.now() / 1000 - taskUpdateSeconds
  const instancesByApp = new Map<string, Set<string>>()
  for (const task of tasks) {
    const parsed = task.framework.id === frameworkId ? parseMarathonTaskId(task.id) : undefined
    const mayBeCounted = getTaskOutcome(task) === 'running' || (task.changedAt ?? 0) > endedSince
    if (parsed && mayBeCounted) instancesByApp.getOrInsertComputed(parsed.app, () => new Set()).add(parsed.instanceId)
  }

  return apps
    .map(({ id, tasksRunning }) => ({ appId: id, count: tasksRunning - (instancesByApp.get(id)?.size ?? 0) }))
    .filter(({ count }) => count > 0)
}

export function describeGhostTasks(ghosts: readonly GhostTasks[]): string {
  const total = ghosts.reduce((sum, { count }) => sum + count, 0)
  const names = formatShortList(ghosts.map(({ appId }) => sanitizeServiceName(appId)).toSorted())
  return `Marathon counts ${formatCount(total, 'running instance')} that Mesos does not have, and so starts no replacement for ${names}`
}

export const suggestForGhostTasks = (marathonLeader: NodeName): Suggestion =>
  suggest`if that lasts, restart it, so that it asks Mesos again:  dcosctl node restart ${marathonLeader} --reason '…'`
