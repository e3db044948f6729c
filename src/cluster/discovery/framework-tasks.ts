// Lists the running tasks of all frameworks, and says which of them must return after their agent was down.

import { fetchTasksWithResources, type TaskWithResources } from '../../clients/mesos/task-resources.ts'
import { isJob } from '../../plan/facts/task-ledger.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { getLedgerSettings } from './ledger-settings.ts'
import { getMesosLeaderClient } from './mesos-leader.ts'
import { isOfMarathon } from './task-snapshot.ts'

export const fetchFrameworkTasks = async (ctx: ClusterContext): Promise<readonly TaskWithResources[]> =>
  (await fetchTasksWithResources(await getMesosLeaderClient(ctx))).filter(({ outcome }) => outcome === 'running')

/** Returns the names of the frameworks beside Marathon whose tasks must return, by the id of their agent. */
export function mapReturningFrameworks({ file }: ClusterContext, tasks: readonly TaskWithResources[]) {
  const rules = getLedgerSettings(file)
  const returning = tasks.filter(
    task => !isOfMarathon(task) && !isJob({ ...task, service: task.framework.name }, rules),
  )
  const tasksByAgentId = [...Map.groupBy(returning, ({ agentId }) => agentId)]
  return new Map(tasksByAgentId.map(([id, own]) => [id, [...new Set(own.map(({ framework }) => framework.name))]]))
}
