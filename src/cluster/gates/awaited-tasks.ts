// Checks that the tasks which must return still run, and adds new ones to what a rollout awaits.

import { formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import type { GateRunInfo } from '../../engine/ports.ts'
import { isAgentDeactivated } from '../../plan/facts/agent-status.ts'
import { describeMissingAwaitedTasks, matchAwaitedTasks, nameAwaitedTask } from '../../plan/facts/awaited-tasks.ts'
import { gateOverrideCommandTemplate } from '../../plan/override.ts'
import type { AwaitedTask, CheckVerdict, NodeName } from '../../plan/types.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { fetchFrameworkTasks, isOfMarathon, mustReturnByName } from '../discovery/framework-tasks.ts'
import { fetchAgents, getAgentName } from '../discovery/mesos-leader.ts'
import { createSharedAnswers } from '../discovery/request-cache.ts'

export const waitForTasksSuggestion = suggest`wait for them, or repair them; if they are not meant to return:  ${gateOverrideCommandTemplate}`

async function fetchTasksThatMustReturn(ctx: ClusterContext) {
  const [allTasks, { agents }] = await Promise.all([fetchFrameworkTasks(ctx), fetchAgents(ctx)])
  const nodeById = new Map(agents.map(agent => [agent.id, getAgentName(ctx, agent)]))
  const tasks = allTasks.filter(task => task.mustReturn && !isOfMarathon(task))
  const toAwaited = ({ framework, id, agentId, hasVolume }: (typeof tasks)[number]): AwaitedTask => ({
    framework: framework.name,
    id,
    node: nodeById.get(agentId) ?? agentId,
    hasVolume,
  })
  return {
    serving: tasks.filter(({ isServing }) => isServing).map(toAwaited),
    finishedNames: new Set(
      tasks
        .filter(({ outcome }) => outcome === 'finished')
        .map(toAwaited)
        .map(nameAwaitedTask),
    ),
    drainedNodes: new Set(agents.filter(isAgentDeactivated).map(agent => getAgentName(ctx, agent))),
  }
}

const shareTasks = createSharedAnswers<Awaited<ReturnType<typeof fetchTasksThatMustReturn>>>()

interface TaskScope {
  readonly isExcused: (node: NodeName) => boolean
  /** On any other node, a task that finishes has done its job. */
  readonly isTouched: (node: NodeName) => boolean
  /** Whether new tasks there are awaited from now on. */
  readonly records: (node: NodeName) => boolean
  readonly maxAgeMs: number
}

export async function checkAwaitedTasks(
  ctx: ClusterContext,
  { baseline, accepted }: Pick<GateRunInfo, 'baseline' | 'accepted'>,
  { isExcused, isTouched, records, maxAgeMs }: TaskScope,
): Promise<CheckVerdict> {
  const wanted = 'every task that must return runs'
  const { serving, finishedNames, drainedNodes } = await shareTasks(ctx, '', maxAgeMs, () =>
    fetchTasksThatMustReturn(ctx),
  )
  const awaited = (baseline?.tasks ?? []).filter(({ framework }) => mustReturnByName(ctx.file, framework, true))
  const isAccepted = (task: AwaitedTask): boolean => accepted?.has(nameAwaitedTask(task)) ?? false
  const isDone = (task: AwaitedTask): boolean => finishedNames.has(nameAwaitedTask(task)) && !isTouched(task.node)
  const { missing, added } = matchAwaitedTasks(
    awaited,
    serving,
    task => isAccepted(task) || isDone(task) || isExcused(task.node) || drainedNodes.has(task.node),
  )
  if (missing.length > 0) {
    const saw = formatShortList(describeMissingAwaitedTasks(missing), '; ')
    return { well: false, saw, wanted, remedy: waitForTasksSuggestion, differences: missing.map(nameAwaitedTask) }
  }
  // Mesos forgets how a task has ended, so the run keeps that.
  const differences = awaited.filter(task => isDone(task) && !isAccepted(task)).map(nameAwaitedTask)
  return {
    well: true,
    saw: wanted,
    wanted,
    differences,
    baseline: { tasks: added.filter(({ node }) => records(node)) },
  }
}
