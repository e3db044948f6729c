// The gates that wait for tasks and apps. Each one picks from the ledger what it is about.

import { formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { fetchTasksFromAgent } from '../../clients/mesos/task-records.ts'
import { type ClusterContext, createNodeServiceHttpClient } from '../../cluster/context/cluster-context.ts'
import { normalizeServiceName, serviceZnodePrefix } from '../../cluster/dcos/service-name.ts'
import { fetchAgents, getAgentName } from '../../cluster/discovery/mesos-leader.ts'
import { maxSharedAgeMs } from '../../cluster/discovery/request-cache.ts'
import { identifyTask } from '../../cluster/discovery/task-snapshot.ts'
import { checkCanDrain } from '../../cluster/gates/can-drain.ts'
import type { GateCheck } from '../../cluster/gates/checker.ts'
import { mergeFailures } from '../../cluster/gates/every-node.ts'
import { checkTasksSurvive } from '../../cluster/gates/tasks.ts'
import type { GateRunInfo } from '../../engine/ports.ts'
import { fetchWorkloads } from '../../operations/maintain/fetch-workloads.ts'
import { checkCapacity } from '../../operations/maintain/gates.ts'
import { kafkaInSyncCheck } from '../../operations/maintain/kafka-gate.ts'
import { countMissing, describeOutage } from '../../operations/maintain/workloads.ts'
import { getServiceKey, type MissingTask, type SeenTask } from '../../plan/facts/task-ledger.ts'
import type { WatchedTask } from '../../plan/memory.ts'
import { gateOverrideCommandTemplate } from '../../plan/override.ts'
import { getRunbookTraits } from '../../plan/runbooks.ts'
import { type CheckVerdict, listDifferences, type NodeName } from '../../plan/types.ts'
import { sanitizeName } from '../../plan/values.ts'
import { pausesRollout } from './deleted-apps.ts'
import { describeMissingTasks, type LedgerView, readLedger } from './ledger.ts'
import { getRolloutProgress, noRun } from './progress.ts'

const waitSuggestion = suggest`wait for the missing tasks, or repair them; or go on without them:  ${gateOverrideCommandTemplate}`

/** It can't start on another agent. Marathon moves a task that has only its agent's static reservation. */
export const isPinned = ({ isApp, holds }: WatchedTask): boolean => (isApp ? holds === 'volume' : holds !== undefined)

/** An app's lack may come and go, unless the task must return. A job that stays away is only a warning. */
export function judgeMissingTasks(view: Pick<LedgerView, 'missing' | 'snapshot'>, wanted: string): CheckVerdict {
  const { missing } = view
  if (missing.length === 0) return { well: true, saw: wanted, wanted }
  const saw = describeMissingTasks(view)
  const awaited = missing.filter(({ isApp, mustReturn }) => isApp || mustReturn)
  if (awaited.length === 0) return { well: false, saw, wanted, onlyWarns: true }
  return {
    well: false,
    saw,
    wanted,
    remedy: waitSuggestion,
    differences: awaited.map(({ difference }) => difference),
    ...(!awaited.some(({ mustReturn }) => mustReturn) && { mayFlap: true }),
  }
}

/** No node stops while a task that must return is missing, or after apps were lost. */
export async function checkTasksAndApps(
  ctx: ClusterContext,
  run: GateRunInfo,
  { node, isMastersTurn, maxAgeMs }: { node: NodeName | undefined; isMastersTurn: boolean; maxAgeMs: number },
): Promise<readonly CheckVerdict[]> {
  const view = await readLedger(ctx, run, {
    concerns: (task, { isExcused }) => task.mustReturn && task.node !== node && !isExcused(task.node),
    maxAgeMs,
  })
  const tasksVerdict = judgeMissingTasks(view, 'every task that must return runs')
  const lost = [...view.ledger.apps].filter(
    ([id, state]) => pausesRollout(state, isMastersTurn) && !run.accepted?.has(nameLostApp(id)),
  )
  if (lost.length === 0) return [tasksVerdict]
  const deleted = lost.map(([id]) => id)
  const hasNewVersion = lost.some(([, state]) => state === 'lost-with-version')
  const wayBack = getWayBack(run)
  const appsVerdict: CheckVerdict = {
    well: false,
    saw: `${formatShortList(deleted)} ${deleted.length === 1 ? 'has' : 'have'} vanished ${hasNewVersion ? 'while Marathon got its new version' : 'at once, more than half of all apps'}`,
    wanted: 'no app lost',
    remedy: suggest`${wayBack}if apps come and go in their groups, add those to upgrade.ignoredGroups in the cluster file; or go on without them, and the result says how to restore them:  ${gateOverrideCommandTemplate}`,
    differences: deleted.map(nameLostApp),
    deleted,
    isFinal: true,
  }
  return [appsVerdict]
}

const nameLostApp = (appId: string): string => `app ${appId} is gone`

const getWayBack = ({ plan }: GateRunInfo): string =>
  plan?.runbook === 'upgrade'
    ? 'if nobody has deleted them, see "Go back after a failed upgrade" in runbooks/manual/emergencies/lost-masters.md; '
    : ''

export const appsNoWorseCheck: GateCheck<'apps-no-worse'> = async ({ node }, ctx, _signal, _isRetry, run = noRun) => {
  const wanted = 'no app lacks more tasks than before'
  const agent = (await fetchAgents(ctx)).agents.find(listed => getAgentName(ctx, listed) === node)
  // Apps may be missing the tasks of this agent. The following steps bring it back, so don't block them.
  if (!agent || agent.standing === 'not active')
    return { well: true, saw: `not compared: ${node} is down and has to come back first`, wanted }
  const view = await readLedger(ctx, run, {
    concerns: (task, { isExcused }) =>
      task.isApp === true && !(isPinned(task) && (task.node === node || isExcused(task.node))),
    maxAgeMs: maxSharedAgeMs,
  })
  const verdict = judgeMissingTasks(view, wanted)
  return verdict.well ? { ...verdict, saw: 'none lacks more tasks' } : verdict
}

export const tasksReturnCheck: GateCheck<'tasks-return'> = async (check, ctx, signal, _isRetry, run = noRun) => {
  const { node, staysDrained } = check
  const wanted = 'every task that must return runs'
  const isLastGuard = !run.plan || !getRunbookTraits(run.plan).hasRolloutGates
  const view = await readLedger(ctx, run, {
    // A task that was only counted may have run anywhere. A scheduler may take tasks on other agents with it.
    concerns: (task, { isExcused }) =>
      task.node === node || (!task.isApp && (task.node === '' || (isLastGuard && !isExcused(task.node)))),
    maxAgeMs: !isLastGuard && (await hasKeptAllTasks(ctx, run, node)) ? maxSharedAgeMs : 0,
  })
  const isIdle = view.drainedNodes.has(node)
  const { stranded = [], awaited = [] } = Object.groupBy(view.missing, task =>
    isIdle && isPinned(task) && task.node === node ? 'stranded' : 'awaited',
  )
  const restarted = [...view.ledger.tasks].flatMap(([name, task]) =>
    task.node === node && task.endsAfter !== undefined ? { ...task, name } : [],
  )
  const kafka = await askKafka(ctx, restarted, signal)
  const verdict = merge([judgeMissingTasks({ ...view, missing: awaited }, wanted), ...kafka])
  const differences = staysDrained ? stranded.map(({ difference }) => difference) : []
  return { ...verdict, ...(isIdle && { isIdle }), ...(verdict.well && differences.length > 0 && { differences }) }
}

/** An agent's own answer is small, so most agents need no new list of all tasks of the cluster. */
async function hasKeptAllTasks(ctx: ClusterContext, { memory }: GateRunInfo, node: NodeName): Promise<boolean> {
  const watched = [...(memory?.tasks ?? [])].filter(([, task]) => task.node === node)
  if (watched.length === 0) return true
  if (watched.some(([, { isApp, holds }]) => !isApp || holds)) return false
  const own = await fetchTasksFromAgent(createNodeServiceHttpClient(ctx, node, 'agent')).catch(() => undefined)
  const running = new Set(own?.tasks.flatMap(task => (task.state === 'TASK_RUNNING' ? identifyTask(task).name : [])))
  return watched.every(([name]) => running.has(name))
}

/** Keeps the first verdict as it is if no other has failed. */
function merge([first, ...others]: readonly [CheckVerdict, ...CheckVerdict[]]): CheckVerdict {
  const warning = [first, ...others].flatMap(verdict => verdict.warning ?? []).join('; ')
  const failure = others.some(({ well }) => !well) && mergeFailures([first, ...others], first.wanted)
  return failure || { ...first, ...(warning && { warning }) }
}

/**
 * A broker runs long before it has caught up. DC/OS' package calls it `kafka-0-broker`, and by default keeps its znodes
 * in the masters' ZooKeeper (mesosphere/dcos-commons CuratorUtils.getServiceRootPath).
 */
async function askKafka(
  ctx: ClusterContext,
  tasks: readonly Pick<SeenTask, 'name' | 'service' | 'isApp'>[],
  signal: AbortSignal,
): Promise<readonly CheckVerdict[]> {
  const verdicts: CheckVerdict[] = []
  const brokers = tasks.filter(({ name, service, isApp }) => !isApp && /kafka/i.test(name.slice(0, -service.length)))
  for (const service of new Set(brokers.map(broker => broker.service))) {
    const roots = [`${serviceZnodePrefix}${normalizeServiceName(service)}`]
    const verdict = await kafkaInSyncCheck({ ask: 'kafka-in-sync', roots }, ctx, signal)
    const { well, unknown, saw, wanted } = verdict
    const name = sanitizeName(service)
    const warning = `${name} has no topics in the masters' ZooKeeper, so its replicas were not asked`
    if (unknown) verdicts.push({ well: true, saw, wanted, warning })
    else if (!well)
      verdicts.push({
        well,
        saw: `${name} has ${saw}`,
        wanted,
        remedy: waitSuggestion,
        differences: listDifferences(verdict).map(lag => `${name} lags: ${lag}`),
      })
  }
  return verdicts
}

/**
 * The last gate before the run ends an agent's tasks records them. A service with a reservation loses no task while it still
 * lacks one elsewhere, whatever was accepted in the plan or excuses that agent.
 */
async function checkBeforeTasksEnd(
  ctx: ClusterContext,
  run: GateRunInfo,
  signal: AbortSignal,
  { node, ends = () => true }: { readonly node: NodeName; readonly ends?: (task: SeenTask) => boolean },
  ask: (lacking: readonly MissingTask[]) => Promise<CheckVerdict>,
): Promise<CheckVerdict> {
  const isEnding = (task: SeenTask): boolean => task.isServing && task.node === node && ends(task)
  const isTouched = getRolloutProgress(run).touchedNodes.has(node)
  const view = await readLedger(ctx, run, { concerns: task => task.node !== node || !isTouched, ends: isEnding })
  const ending = view.snapshot.tasks.filter(isEnding)
  const losing = new Set(ending.map(getServiceKey))
  const missing = view.missing.filter(
    task => (task.isApp ? isPinned(task) : task.mustReturn) && losing.has(getServiceKey(task)),
  )
  const lacking = view.missing.filter(task => task.isApp && !isPinned(task))
  const waiting = judgeMissingTasks({ ...view, missing }, '')
  return merge([await ask(lacking), waiting, ...(await askKafka(ctx, ending, signal))])
}

export const canLoseTasksCheck: GateCheck<'can-lose-tasks'> = (check, ctx, signal, isRetry, run = noRun) =>
  checkBeforeTasksEnd(ctx, run, signal, check, lacking => checkCapacity(ctx, check, lacking, { signal, isRetry }))

export const canDrainCheck: GateCheck<'can-drain'> = (check, ctx, signal, isRetry, run = noRun) => {
  const ask = () => checkCanDrain(check, ctx, signal, isRetry, run)
  const [agent] = check.agents
  if (!check.countsTasks || !agent) return ask()
  return checkBeforeTasksEnd(ctx, run, signal, agent, async () =>
    merge([await ask(), ...(await askIncompleteApps(ctx, run, agent))]),
  )
}

/** The plan of a drain names what ends, and needs no acceptance. That does not cover an app with volumes that lacks some. */
async function askIncompleteApps(
  ctx: ClusterContext,
  { plan }: GateRunInfo,
  { node, id }: { readonly node: NodeName; readonly id: string },
): Promise<readonly CheckVerdict[]> {
  const incomplete = new Set(plan?.watched?.apps.flatMap(app => (app.serving < app.instances ? app.id : [])))
  return (incomplete.size > 0 ? await fetchWorkloads(ctx) : []).flatMap(app => {
    const outage = app.hasLocalVolume && incomplete.has(app.name) && countMissing(app) > 0 && describeOutage(app, [id])
    if (!outage) return []
    const remedy = suggest`bring back its other replicas; to activate their agent, abandon this run first. Or let this one end too:  ${gateOverrideCommandTemplate}`
    return { well: false, saw: outage, wanted: '', remedy, differences: [`before ${node}: ${outage}`] }
  })
}

export const tasksSurviveCheck: GateCheck<'tasks-survive'> = async (check, ctx, signal, _again, run = noRun) => {
  const { verdict, mayEnd } = await checkTasksSurvive(ctx, check)
  // The ledger must see that a job has finished before the agent stops, or it blames the run for the job's end.
  const wasAwaited = (task: WatchedTask): boolean => task.node === check.node && task.endsAfter !== undefined
  if (check.isRehearsal || (mayEnd.length === 0 && !run.memory?.tasks.values().some(wasAwaited))) return verdict
  const names = new Set(mayEnd.map(task => identifyTask(task).name))
  const turn = { node: check.node, ends: ({ name }: SeenTask) => names.has(name) }
  return checkBeforeTasksEnd(ctx, run, signal, turn, async () => verdict)
}
