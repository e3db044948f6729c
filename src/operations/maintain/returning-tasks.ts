// The rule of every rollout for frameworks beside Marathon: what one agent's turn takes is back before they lose more.

import { formatShortList } from '../../base/text/format.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { normalizeServiceName, serviceZnodePrefix } from '../../cluster/dcos/service-name.ts'
import {
  type FrameworkTask,
  fetchFrameworkTasks,
  isOfMarathon,
  mustReturnByName,
} from '../../cluster/discovery/framework-tasks.ts'
import { fetchAgentStatus, fetchAgents, findAgentOnMachine } from '../../cluster/discovery/mesos-leader.ts'
import { checkAwaitedTasks, waitForTasksSuggestion } from '../../cluster/gates/awaited-tasks.ts'
import { canDrainCheck } from '../../cluster/gates/can-drain.ts'
import type { GateCheck } from '../../cluster/gates/checker.ts'
import { tasksSurviveCheck } from '../../cluster/gates/tasks.ts'
import type { Check } from '../../plan/checks.ts'
import { countTasks, listShortfalls, mergeTaskCounts, type Shortfall, type Turn } from '../../plan/facts/task-counts.ts'
import { includesTask } from '../../plan/facts/tasks.ts'
import type { CheckVerdict, TaskCounts } from '../../plan/types.ts'
import { sanitizeName } from '../../plan/values.ts'
import { canLoseTasksCheck } from './checks.ts'
import { kafkaInSyncCheck } from './kafka.ts'

const fetchOtherTasks = async (ctx: ClusterContext) =>
  (await fetchFrameworkTasks(ctx)).filter(task => !isOfMarathon(task))

/** Returns the counts of the turns that are not over, with today's agent ids and today's `upgrade.frameworks`. */
async function listOpenTurns(
  ctx: ClusterContext,
  run: Parameters<GateCheck<'tasks-return'>>[4],
): Promise<readonly TaskCounts[]> {
  const { agents } = await fetchAgents(ctx)
  return [...(run?.taskCounts?.values() ?? [])].map(({ node, agentId: id, at, frameworks }) => ({
    node,
    agentId: findAgentOnMachine(ctx, agents, { node, id })?.id ?? id,
    at,
    frameworks: frameworks.filter(
      ({ name, mustReturn }) => mustReturnByName(ctx.file, name, mustReturn) === mustReturn,
    ),
  }))
}

const listLosingFrameworks = ({ frameworks }: TaskCounts): readonly string[] =>
  frameworks.flatMap(({ name, ending }) => (ending > 0 ? name : []))

/**
 * A broker runs long before it has caught up. DC/OS' package calls it `kafka-0-broker`, and by default keeps its znodes
 * in the masters' ZooKeeper (mesosphere/dcos-commons CuratorUtils.getServiceRootPath).
 */
async function askKafka(ctx: ClusterContext, counts: TaskCounts, tasks: readonly FrameworkTask[], signal: AbortSignal) {
  const names = listLosingFrameworks(counts).filter(name =>
    tasks.some(task => task.framework.name === name && /kafka/i.test(task.id)),
  )
  const shortfalls: Shortfall[] = []
  const warnings: string[] = []
  for (const name of new Set(names)) {
    const roots = [`${serviceZnodePrefix}${normalizeServiceName(name)}`]
    const { well, unknown, saw } = await kafkaInSyncCheck({ ask: 'kafka-in-sync', roots }, ctx, signal)
    if (unknown)
      warnings.push(`${sanitizeName(name)} has no topics in the masters' ZooKeeper, so its replicas were not asked`)
    else if (!well) shortfalls.push({ name, mustReturn: true, description: `${sanitizeName(name)} has ${saw}` })
  }
  return { shortfalls, warning: warnings.length > 0 && { warning: warnings.join('; ') } }
}

function toVerdict(shortfalls: readonly Shortfall[]): CheckVerdict {
  const wanted = 'every framework has its tasks back'
  const saw = formatShortList(
    shortfalls.map(({ description }) => description),
    '; ',
  )
  if (shortfalls.length === 0) return { well: true, saw: wanted, wanted }
  if (!shortfalls.some(({ mustReturn }) => mustReturn)) return { well: false, saw, wanted, onlyWarns: true }
  return {
    well: false,
    saw,
    wanted,
    // Not the bare names, which an override of their loss would cover.
    affected: shortfalls.map(({ name }) => `return of ${name}`),
    remedy: waitForTasksSuggestion,
  }
}

type PlannedTurn = Omit<Turn, 'agentId'> & { readonly id?: string; readonly keepsCounts?: boolean }

/**
 * Extends the last gate before tasks end. It also waits for what other turns have taken from the same frameworks, and
 * counts their tasks for `tasks-return`.
 */
const countingTasks =
  <K extends Check['ask']>(
    ask: GateCheck<K>,
    getTurn: (check: Extract<Check, { ask: K }>, verdict: CheckVerdict) => PlannedTurn | undefined,
  ): GateCheck<K> =>
  async (check, ctx, signal, isRetry, run) => {
    const verdict = await ask(check, ctx, signal, isRetry, run)
    const turn = getTurn(check, verdict)
    if (!turn) return verdict
    const [tasks, { id }] = await Promise.all([fetchOtherTasks(ctx), fetchAgentStatus(ctx, { id: '', ...turn })])
    const taskCounts = countTasks(tasks, { ...turn, agentId: id })
    const losing = listLosingFrameworks(taskCounts)
    const otherTurns = (await listOpenTurns(ctx, run)).filter(({ node }) => node !== turn.node)
    const kafka = await askKafka(ctx, taskCounts, tasks, signal)
    const shortfalls = otherTurns
      .flatMap(counts => listShortfalls(counts, [], tasks))
      .filter(({ name, mustReturn }) => mustReturn && losing.includes(name))
    const waiting = toVerdict([...shortfalls, ...kafka.shortfalls])
    // A step that has begun may have ended tasks already.
    const earlier = (isRetry || turn.keepsCounts) && run?.taskCounts?.get(turn.node)
    const counted = { ...verdict, taskCounts: earlier ? mergeTaskCounts(earlier, taskCounts) : taskCounts }
    if (waiting.well) return counted
    if (verdict.well) return { ...counted, ...waiting }
    return {
      ...counted,
      saw: `${verdict.saw}; ${waiting.saw}`,
      affected: [...(verdict.affected ?? []), ...(waiting.affected ?? [])],
    }
  }

const wholeAgent = { ends: () => true, watchesCluster: true }

export const checksBeforeTasksEnd = {
  'can-lose-tasks': countingTasks<'can-lose-tasks'>(
    canLoseTasksCheck,
    ({ node, id, staysDrained = false, isAfterCommand = false }) => ({
      ...wholeAgent,
      node,
      id,
      staysDrained,
      keepsCounts: isAfterCommand,
    }),
  ),
  'can-drain': countingTasks<'can-drain'>(canDrainCheck, ({ agents: [agent], countsTasks }) =>
    agent && countsTasks ? { ...wholeAgent, ...agent, staysDrained: true } : undefined,
  ),
  'tasks-survive': countingTasks<'tasks-survive'>(
    tasksSurviveCheck,
    ({ node, accepted, acceptedFrameworks, isRehearsal }, { affected = [] }) => {
      const frameworkIds = [...acceptedFrameworks, ...affected]
      const ends: Turn['ends'] = task => includesTask(accepted, task) || frameworkIds.includes(task.framework.id)
      const mayEndTasks = accepted.length + frameworkIds.length > 0 && !isRehearsal
      return mayEndTasks ? { node, ends, watchesCluster: false, staysDrained: false } : undefined
    },
  ),
}

/** Waits for the tasks whose end was foreseen, and for those that must return, however they have ended. */
export const tasksReturnCheck: GateCheck<'tasks-return'> = async (check, ctx, signal, isRetry, run) => {
  const { node } = check
  const foreseen = await foreseenTasksReturnCheck(check, ctx, signal, isRetry, run)
  if (!run?.baseline?.tasks?.some(task => task.node === node)) return foreseen
  const scope = {
    isExcused: (other: string) => other !== node,
    isTouched: () => true,
    records: () => false,
    maxAgeMs: 0,
  }
  const awaited = await checkAwaitedTasks(ctx, run, scope)
  if (awaited.well) return foreseen.well ? { ...foreseen, saw: awaited.saw } : foreseen
  if (!foreseen.affected) return awaited
  const names = awaited.differences ?? []
  return {
    ...foreseen,
    affected: [...foreseen.affected, ...names],
    differences: [...foreseen.affected.map(name => `${name} after ${node}`), ...names],
  }
}

const foreseenTasksReturnCheck: GateCheck<'tasks-return'> = async ({ node }, ctx, signal, _isRetry, run) => {
  const turns = await listOpenTurns(ctx, run)
  const counts = turns.find(turn => turn.node === node)
  if (!counts?.frameworks.length) return { ...toVerdict([]), saw: 'none is awaited' }
  const tasks = await fetchOtherTasks(ctx)
  const otherTurns = turns.filter(turn => turn !== counts)
  const shortfalls = listShortfalls(counts, otherTurns, tasks)
  const kafka = await askKafka(ctx, counts, tasks, signal)
  return { ...toVerdict([...shortfalls, ...kafka.shortfalls]), ...kafka.warning }
}
