// Finds out for a plan which tasks its restarts will end, and whether the operator has accepted that.

import { refusedError, toAcceptFlag } from '../../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import { formatCount } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { fetchTasksFromMaster } from '../../clients/mesos/task-records.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { findEndingTasks, isKept, listEndingTasks } from '../../cluster/discovery/ending-tasks.ts'
import { fetchFrameworkTasks } from '../../cluster/discovery/framework-tasks.ts'
import { getMesosLeaderClient } from '../../cluster/discovery/mesos-leader.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { isOnlyShown, type PlanFlags } from '../../plan/expected-plan.ts'
import type { AgentFacts } from '../../plan/facts/facts.ts'
import { compareNamesNaturally } from '../../plan/facts/ranks.ts'
import { describeTaskTotals } from '../../plan/facts/task-totals.ts'
import {
  describeTasks,
  type EndingTask,
  laterTaskLossRisk,
  listFrameworkIds,
  type TaskFacts,
  taskLossRisk,
  toTaskIds,
} from '../../plan/facts/tasks.ts'
import { withExtent } from '../../plan/risks.ts'
import { type AcceptedRisk, listChecks, type NodeName } from '../../plan/types.ts'
import { getOpenRisks } from '../restore/risks.ts'
import type { AcceptRiskFlagValues } from './risks.ts'

export interface TaskLossFlags extends AcceptRiskFlagValues, PlanFlags {
  /** The plan that is made again. It accepts the tasks that it named, and the gates ask about others. */
  readonly savedPlan?: DcosPlan | undefined
}

interface Restarts {
  readonly stopped: readonly Pick<AgentFacts, 'name' | 'id' | 'standing'>[]
  readonly reinstalls: boolean
}

/** @throws DcosctlError REFUSED if tasks would end unaccepted, unless the plan is only shown */
export async function planTaskLoss(
  ctx: ClusterContext,
  { stopped: agentsToStop, reinstalls }: Restarts,
  flags: TaskLossFlags,
  userName: string,
): Promise<{ readonly tasks: TaskFacts; readonly accepted: readonly AcceptedRisk[] }> {
  const allTasks = await fetchTasksFromMaster(await getMesosLeaderClient(ctx))
  const runningTasksByAgent = Map.groupBy(
    allTasks.filter(task => isKept(ctx.file, task)),
    ({ agentId }) => agentId,
  )
  const unasked: NodeName[] = []
  const endingTasksPerAgent = await mapParallel(agentsToStop, maxParallelNodes, async ({ name, id, standing }) => {
    // The gate waits for tasks that are starting. It also asks again a host that does not answer now.
    const agentTasks = (runningTasksByAgent.get(id) ?? []).filter(
      ({ state, framework }) => state !== 'TASK_STAGING' || !framework.checkpoints,
    )
    if (standing === 'not active') return []
    return findEndingTasks(ctx, name, agentTasks, reinstalls).catch(() => {
      unasked.push(name)
      return listEndingTasks(name, agentTasks, undefined)
    })
  })
  const ending = endingTasksPerAgent.flat()
  const idsByAgent = new Map([...runningTasksByAgent].map(([agentId, agentTasks]) => [agentId, toTaskIds(agentTasks)]))
  const { risks, ...acceptance } = flags.savedPlan ? readAcceptance(flags.savedPlan) : accept(ending, flags, userName)
  if (!flags.savedPlan && ending.length > 0 && risks.length === 0) getOpenRisks(ctx).set(taskLossRisk, [])
  unasked.sort(compareNamesNaturally)
  const totals = await describeTotals(ctx, ending)
  return { tasks: { idsByAgent, ending, unasked, totals, ...acceptance }, accepted: risks }
}

async function describeTotals(ctx: ClusterContext, ending: readonly EndingTask[]): Promise<readonly string[]> {
  if (ending.length === 0) return []
  const nodeByTask = new Map(ending.map(({ task, node }) => [`${task.framework.id}/${task.id}`, node]))
  const running = await fetchFrameworkTasks(ctx)
  return [...describeTaskTotals(running, ({ id, framework }) => nodeByTask.get(`${framework.id}/${id}`)).values()]
}

type TaskAcceptance = Pick<TaskFacts, 'accepted' | 'acceptedFrameworks'> & { readonly risks: readonly AcceptedRisk[] }

const riskNames: readonly string[] = [taskLossRisk, laterTaskLossRisk]

function accept(endingTasks: readonly EndingTask[], flags: TaskLossFlags, operatorName: string): TaskAcceptance {
  const acceptedRiskNames = riskNames.filter(riskName => flags.accept?.includes(riskName))
  if (endingTasks.length === 0 || (acceptedRiskNames.length === 0 && isOnlyShown(flags)))
    return { risks: [], accepted: new Map(), acceptedFrameworks: [] }
  if (acceptedRiskNames.length === 0)
    throw refusedError(
      `${formatCount(endingTasks.length, 'task')} would end: ${describeTasks(endingTasks).join('; ')}.`,
      suggest`wait until they have finished, or accept their end:  --accept ${taskLossRisk} --reason '…'`,
      suggest`or also that of later tasks of these frameworks:  --accept ${laterTaskLossRisk} --reason '…'`,
    ).withMissingFlags(toAcceptFlag(taskLossRisk))
  // The tasks themselves are compared by the gates that name them, since they may move.
  const extent = [...new Set(endingTasks.map(({ task }) => task.framework.name))]
  const endingTasksByNode = Map.groupBy(endingTasks, ({ node }) => node)
  return {
    risks: acceptedRiskNames.map(riskName =>
      withExtent({ what: riskName, by: operatorName, reason: flags.reason ?? '' }, { extent }),
    ),
    accepted: new Map([...endingTasksByNode].map(([node, group]) => [node, toTaskIds(group.map(({ task }) => task))])),
    acceptedFrameworks: acceptedRiskNames.includes(laterTaskLossRisk) ? listFrameworkIds(endingTasks) : [],
  }
}

function readAcceptance(savedPlan: DcosPlan): TaskAcceptance {
  const risks = savedPlan.accepted.filter(({ what }) => riskNames.includes(what)).map(risk => ({ losses: [], ...risk }))
  const taskSurviveChecks = risks.length > 0 ? listChecks(savedPlan).filter(check => check.ask === 'tasks-survive') : []
  return {
    risks,
    accepted: new Map(taskSurviveChecks.map(({ node, accepted }) => [node, accepted])),
    acceptedFrameworks: taskSurviveChecks[0]?.acceptedFrameworks ?? [],
  }
}
