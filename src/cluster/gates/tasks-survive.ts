// Checks right before an agent goes down that no task ends which the operator has not accepted.

import { formatCount, formatShortList } from '../../base/text/format-list.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { fetchTasksFromAgent, fetchTasksFromMaster } from '../../clients/mesos/task-records.ts'
import {
  describeTasks,
  getTaskOutcome,
  includesTask,
  listFrameworkIds,
  type TaskRecord,
  taskLossRisk,
} from '../../plan/facts/tasks.ts'
import { gateOverrideCommandTemplate } from '../../plan/override.ts'
import type { NodeName } from '../../plan/types.ts'
import { type ClusterContext, createNodeServiceHttpClient } from '../context/cluster-context.ts'
import { hasInstalled } from '../dcos/node.ts'
import { findEndingTasks } from '../discovery/ending-tasks.ts'
import { fetchAgents, getAgentName, getMesosLeaderClient } from '../discovery/mesos-leader.ts'
import { fetchNodeStatus } from '../discovery/node.ts'
import type { GateCheck } from './checker.ts'

export const tasksSurviveCheck: GateCheck<'tasks-survive'> = async (check, ctx) => {
  const { node, target, accepted, acceptedFrameworks, isRehearsal } = check
  const wanted = 'no task ends but those that you accepted'
  const running = (await fetchTasks(ctx, node)).filter(task => getTaskOutcome(task) === 'running')
  const others = running.filter(
    task => !includesTask(accepted, task) && !acceptedFrameworks.includes(task.framework.id),
  )
  // The agent drops a task that it has not handed to its executor yet (Slave::reregisterExecutorTimeout).
  const staging = others.filter(({ state }) => state === 'TASK_STAGING')
  const ending = [
    ...(await findEndingTasks(
      ctx,
      node,
      others.filter(task => !staging.includes(task)),
      target !== undefined,
    )),
    ...(isRehearsal ? [] : staging.map(task => ({ task, node, reason: 'it is still starting' }))),
  ]
  if (ending.length === 0) {
    const acceptedCount = running.length - others.length
    const rest = acceptedCount > 0 ? `, ${acceptedCount} may end as accepted` : ''
    return { well: true, saw: `${formatCount(others.length, 'task')} will keep running${rest}`, wanted }
  }
  if (target && hasInstalled(await fetchNodeStatus(ctx, node), target))
    return { well: true, saw: `${node} is done already, and is not stopped`, wanted }
  return {
    well: false,
    saw: `${formatCount(ending.length, 'task')} would end: ${formatShortList(describeTasks(ending), '; ')}`,
    wanted,
    affected: listFrameworkIds(ending),
    remedy: isRehearsal
      ? suggest`wait until they have finished, or accept their end:  --accept ${taskLossRisk} --reason '…'`
      : suggest`resume when they have finished, or let them end:  ${gateOverrideCommandTemplate}`,
  }
}

/** Asks the agent, whose answer is small. If it hangs or is down, the leader knows its tasks too. */
async function fetchTasks(ctx: ClusterContext, node: NodeName): Promise<readonly TaskRecord[]> {
  const own = await fetchTasksFromAgent(createNodeServiceHttpClient(ctx, node, 'agent')).catch(() => undefined)
  if (own) return own.tasks
  const [{ agents }, tasks] = await Promise.all([
    fetchAgents(ctx),
    getMesosLeaderClient(ctx).then(fetchTasksFromMaster),
  ])
  // An agent that has disconnected is down already, and a restart can only help its tasks.
  const ids = agents.flatMap(agent =>
    getAgentName(ctx, agent) === node && agent.standing !== 'not active' ? [agent.id] : [],
  )
  return tasks.filter(({ agentId }) => ids.includes(agentId))
}
