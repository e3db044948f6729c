// Finds out which tasks a restart of their agent would end.

import { fetchTasksFromAgent } from '../../../clients/mesos/task-records.ts'
import { parseMesosDuration } from '../../../formats/mesos/flags.ts'
import {
  type AgentRestartFacts,
  type EndingTask,
  findWhyRestartEndsTask,
  getTaskOutcome,
  includesTask,
  type TaskRecord,
  toTaskIds,
} from '../../../plan/facts/tasks.ts'
import type { NodeName } from '../../../plan/types.ts'
import { type ClusterContext, createNodeServiceHttpClient } from '../../context/cluster-context.ts'
import { listContainerizers } from '../../next-start/agent-problems.ts'
import type { NextStart } from '../../next-start/next-start.ts'
import { getLedgerSettings } from '../marathon/ledger-settings.ts'
import { identifyTask } from '../marathon/task-snapshot.ts'
import { fetchNextStart } from '../nodes/next-start.ts'

/** A restart is meant to keep every task that runs, except those of `upgrade.ignoredGroups`. */
export function isKept(file: ClusterContext['file'], task: TaskRecord): boolean {
  const { service, isApp } = identifyTask(task)
  return getTaskOutcome(task) === 'running' && !(isApp && getLedgerSettings(file).isIgnored(service))
}

/** List `tasksOnAgent` before you call this, since a later task may lack its checkpoint here. */
export async function findEndingTasks(
  ctx: ClusterContext,
  agentName: NodeName,
  tasksOnAgent: readonly TaskRecord[],
  isReinstall: boolean,
): Promise<readonly EndingTask[]> {
  const nextStartFacts = tasksOnAgent.some(({ framework }) => framework.checkpoints)
    ? await fetchNextStart(ctx, agentName, isReinstall)
    : undefined
  const ending = listEndingTasks(agentName, tasksOnAgent, nextStartFacts && (await readRestartFacts(nextStartFacts)))
  if (!ending.some(({ task }) => task.framework.checkpoints)) return ending
  // One that has ended meanwhile has no checkpoint either.
  const own = await fetchTasksFromAgent(createNodeServiceHttpClient(ctx, agentName, 'agent')).catch(() => undefined)
  const ended = toTaskIds(own?.tasks.filter(task => getTaskOutcome(task) !== 'running') ?? [])
  return ending.filter(({ task }) => !includesTask(ended, task))
}

export const listEndingTasks = (
  agentName: NodeName,
  tasks: readonly TaskRecord[],
  restartFacts: AgentRestartFacts | undefined,
): readonly EndingTask[] =>
  tasks.flatMap(task => {
    const endReason = findWhyRestartEndsTask(task, restartFacts)
    return endReason === undefined ? [] : [{ task, node: agentName, reason: endReason }]
  })

/** Returns undefined if the agent would not recover at all, which its own gate reports. */
async function readRestartFacts({ mesos, bootId, reinstalls }: NextStart): Promise<AgentRestartFacts | undefined> {
  const { flags, running: runningFlags = flags, unit } = mesos
  const agentCheckpoints = await mesos.readCheckpoints()
  if (!agentCheckpoints.info || agentCheckpoints.damagedFiles.length > 0) return undefined
  const unitKillsCgroup = ['control-group', 'mixed'].includes(unit.get('KillMode'))
  return {
    reinstalls,
    // An executor keeps the value that it was started with.
    recoveryTimeoutSeconds: parseMesosDuration(runningFlags.get('recovery_timeout') ?? '15mins'),
    reregistrationTimeoutSeconds: parseMesosDuration(flags.get('executor_reregistration_timeout') ?? '2secs'),
    containerizers: listContainerizers(mesos),
    seemsRebooted: bootId !== '' && (agentCheckpoints.bootId ?? bootId) !== bootId,
    findExecutor({ id, framework }) {
      const savedExecutor = agentCheckpoints.findExecutor(framework.id, id)
      return savedExecutor && { ...savedExecutor, stopsWithAgent: unitKillsCgroup && unit.pids.has(savedExecutor.pid) }
    },
  }
}
