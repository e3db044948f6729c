// The gates that wait for tasks and apps. Each one picks from the ledger what it is about.

import { formatShortList } from '../../base/text/format.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { fetchTasksFromAgent } from '../../clients/mesos/task-records.ts'
import { type ClusterContext, createNodeServiceHttpClient } from '../../cluster/context/cluster-context.ts'
import { identifyTask } from '../../cluster/discovery/marathon/task-snapshot.ts'
import { maxSharedAgeMs } from '../../cluster/discovery/request-cache.ts'
import type { GateCheck } from '../../cluster/gates/checker.ts'
import type { GateRunInfo } from '../../engine/ports.ts'
import { type CrashingApp, listCrashingApps } from '../../plan/facts/app-crashes.ts'
import { getServiceKey, isPinned, type MissingTask } from '../../plan/facts/task-ledger.ts'
import { gateOverrideCommandTemplate } from '../../plan/override.ts'
import { getRunbookTraits } from '../../plan/runbooks.ts'
import type { CheckVerdict, NodeName } from '../../plan/types.ts'
import { passVerdict } from '../../plan/verdict.ts'
import { pausesRollout } from './deleted-apps.ts'
import { freshAnswerMs, type LedgerView, readLedger, waitSuggestion } from './ledger.ts'
import { countExtraSeconds, describeMissingTasks, listDeclineReasons } from './missing-tasks.ts'
import { nameLackOfRoom } from './room.ts'
import { askKafka, askSdkPlans, mergeVerdicts } from './service-verdicts.ts'

/** An app's lack may come and go, unless the task must return. A job that stays away is only a warning. */
export function judgeMissingTasks(view: Pick<LedgerView, 'missing' | 'snapshot'>, expected: string): CheckVerdict {
  const { missing } = view
  if (missing.length === 0) return passVerdict(expected, expected)
  const awaited = missing.filter(({ isApp, mustReturn }) => isApp || mustReturn)
  const observed = describeMissingTasks(awaited.length > 0 ? { ...view, missing: awaited } : view)
  if (awaited.length === 0) return { passed: false, observed, expected, waiting: 'only-warns' }
  const extraSeconds = countExtraSeconds(view)
  return {
    passed: false,
    observed,
    expected,
    suggestion: suggestRoom(view) ?? waitSuggestion,
    ...(extraSeconds > 0 && { extraSeconds }),
    differences: awaited.map(({ difference }) => difference),
    ...(!awaited.some(({ mustReturn }) => mustReturn) && { waiting: 'may-flap' }),
  }
}

/** Waiting does not help an instance for which Marathon finds no place. A paused run keeps `node activate` out. */
function suggestRoom({ missing, snapshot }: Pick<LedgerView, 'missing' | 'snapshot'>): Suggestion | undefined {
  const placeless = missing.filter(task => !isPinned(task) && listDeclineReasons(snapshot, task.service).length > 0)
  if (placeless.length === 0) return undefined
  const drained = [...new Set(placeless.map(({ node }) => node))].filter(node => snapshot.drainedNodes.has(node))
  const activation = drained.length > 0 ? `, or abandon this run and activate ${formatShortList(drained)}` : ''
  return suggest`make room on other agents${activation}; or go on without these tasks:  ${gateOverrideCommandTemplate}`
}

interface TaskQuestion {
  readonly node: NodeName | undefined
  readonly isMastersTurn: boolean
  readonly maxAgeMs: number
  readonly isSoaking: boolean
}

/** No node stops while a task that must return is missing, or after apps were lost. */
export async function checkTasksAndApps(
  ctx: ClusterContext,
  run: GateRunInfo,
  { node, isMastersTurn, maxAgeMs, isSoaking }: TaskQuestion,
): Promise<readonly CheckVerdict[]> {
  // The soak only waits, and the next agent's gates ask again.
  const isSoak = isSoaking && node === undefined
  const view = await readLedger(ctx, run, {
    concerns: (task, { isExcused }) => task.mustReturn && task.node !== node && !isExcused(task.node),
    node,
    maxAgeMs: isSoak ? freshAnswerMs : maxAgeMs,
    waitsFor: ({ missing }) => isSoak || missing.length > 0,
  })
  const tasksVerdict = judgeMissingTasks(view, 'every task that must return runs')
  const lost = [...view.ledger.apps].filter(
    ([id, state]) => pausesRollout(state, isMastersTurn) && !run.accepted?.has(nameLostApp(id)),
  )
  if (lost.length === 0) return [tasksVerdict, ...judgeCrashes(view, run)]
  const deleted = lost.map(([id]) => id)
  const hasNewVersion = lost.some(([, state]) => state === 'lost-with-version')
  const wayBack = getWayBack(run)
  const appsVerdict: CheckVerdict = {
    passed: false,
    observed: `${formatShortList(deleted)} ${deleted.length === 1 ? 'has' : 'have'} vanished ${hasNewVersion ? 'while Marathon got its new version' : 'at once, more than half of all apps'}`,
    expected: 'no app lost',
    suggestion: suggest`${wayBack}if apps come and go in their groups, add those to upgrade.ignoredGroups in the cluster file; or go on without them, and the result says how to restore them:  ${gateOverrideCommandTemplate}`,
    differences: deleted.map(nameLostApp),
    deleted,
    waiting: 'final',
  }
  return [appsVerdict]
}

/** An app that crashes on untouched agents too has another cause, and so may one whose new version runs nowhere else. */
function judgeCrashes({ ledger }: LedgerView, { accepted }: GateRunInfo): readonly CheckVerdict[] {
  const expected = 'no app that was stable crashes'
  const nameCrash = ({ name }: CrashingApp): string => `app ${name} crashes`
  const crashing = listCrashingApps(ledger).filter(app => !accepted?.has(nameCrash(app)))
  const { run = [], other = [], 'maybe-deployment': deployed = [] } = Object.groupBy(crashing, ({ blame }) => blame)

  const verdicts: CheckVerdict[] = []
  const warnOf = (apps: readonly CrashingApp[], text: string): void => {
    const warning = `${formatShortList(apps.map(({ name }) => name))} ${text}`
    if (apps.length > 0) verdicts.push(passVerdict(expected, expected, warning))
  }
  warnOf(other, 'began to crash, on untouched agents too')
  warnOf(deployed, "began to crash after a deployment; dcosctl can't tell whether that or this run is to blame")
  if (run.length === 0) return verdicts

  const describe = ({ name, count, wasDeployed }: CrashingApp): string =>
    `${name} ${wasDeployed ? 'has run well on untouched agents' : 'was stable'}, and has crashed ${count} times on finished agents`
  const observed = formatShortList(run.map(describe), '; ')
  const suggestion = suggest`read why in its sandbox, and undo what the run has changed; or go on although it crashes:  ${gateOverrideCommandTemplate}`
  return [
    ...verdicts,
    { passed: false, observed, expected, suggestion, differences: run.map(nameCrash), waiting: 'final' },
  ]
}

const nameLostApp = (appId: string): string => `app ${appId} is gone`

const getWayBack = ({ plan }: GateRunInfo): string =>
  plan?.runbook === 'upgrade'
    ? 'if nobody has deleted them, see "Go back after a failed upgrade" in runbooks/manual/emergencies/lost-masters.md; '
    : ''

export const tasksReturnCheck: GateCheck<'tasks-return'> = async (check, ctx, { signal, run }) => {
  const { node, staysDrained, stranded: withoutRoom = [] } = check
  const expected = 'every task that must return runs'
  const isLastGuard = !run.plan || !getRunbookTraits(run.plan).hasRolloutGates
  const hasNoRoom = (appId: string): boolean =>
    withoutRoom.includes(appId) || (run.accepted?.has(nameLackOfRoom(node, appId)) ?? false)
  const isStranded = (task: MissingTask, { drainedNodes }: LedgerView): boolean =>
    drainedNodes.has(node) && task.node === node && (isPinned(task) || (task.isApp === true && hasNoRoom(task.service)))
  const hasKeptAll = !isLastGuard && (await hasKeptAllTasks(ctx, run, node))
  const view = await readLedger(ctx, run, {
    // A task that was only counted may have run anywhere. A scheduler may take tasks on other agents with it.
    concerns: (task, { isExcused }) =>
      task.node === node || (!task.isApp && task.node === '') || (isLastGuard && !isExcused(task.node)),
    node,
    maxAgeMs: hasKeptAll ? maxSharedAgeMs : freshAnswerMs,
    ignoresSteps: hasKeptAll,
    waitsFor: seen => seen.missing.some(task => !isStranded(task, seen)),
  })
  const isIdle = view.drainedNodes.has(node)
  const { stranded = [], awaited = [] } = Object.groupBy(view.missing, task =>
    isStranded(task, view) ? 'stranded' : 'awaited',
  )
  const restarted = [...view.ledger.tasks].flatMap(([name, task]) =>
    task.node === node && task.endsAfter !== undefined ? { ...task, name } : [],
  )
  const keys = new Set(isIdle ? [] : restarted.map(getServiceKey))
  const services = [...keys].flatMap(key => view.snapshot.services.get(key) ?? [])
  const tasksVerdict = judgeMissingTasks({ ...view, missing: awaited }, expected)
  const verdict = mergeVerdicts(
    [
      tasksVerdict,
      ...(tasksVerdict.passed || tasksVerdict.waiting === 'only-warns' ? await askSdkPlans(ctx, services, signal) : []),
      ...(await askKafka(ctx, restarted, signal)),
    ],
    expected,
  )
  const differences = staysDrained ? stranded.map(({ difference }) => difference) : []
  return { ...verdict, ...(isIdle && { isIdle }), ...(verdict.passed && differences.length > 0 && { differences }) }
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
