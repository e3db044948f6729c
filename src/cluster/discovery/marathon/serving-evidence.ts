// Collects for each running task what shows that it serves, and has `findWhyNotServing` judge that.

import type { HttpService } from '../../../clients/http/service.ts'
import type { AppHealth } from '../../../clients/marathon/app-health.ts'
import { type AppTask, countPassedChecks, fetchAppTasks } from '../../../clients/marathon/app-tasks.ts'
import { type Doubt, findWhyNotServing, type ReplacementEvidence } from '../../../plan/facts/serving.ts'
import { getServiceKey } from '../../../plan/facts/task-ledger.ts'
import type { RunMemory, WatchedTask } from '../../../plan/memory.ts'
import type { NodeName } from '../../../plan/types.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import type { ListedTask } from './build-services.ts'
import { getLedgerSettings } from './ledger-settings.ts'
import { findReadyTasks } from './readiness.ts'

/** What a run knows. Outside a run, no task is a replacement. */
export interface RunKnowledge {
  readonly memory: RunMemory
  /** The nodes that the run has begun to work on, and has not finished. */
  readonly openNodes: ReadonlySet<NodeName>
  /** Those, and the ones that it has finished. */
  readonly touchedNodes: ReadonlySet<NodeName>
  /** By app, whether a running instance has passed its readiness checks. */
  readonly askableApps: ReadonlyMap<string, boolean>
}

interface Cluster {
  readonly listed: readonly ListedTask[]
  readonly apps: readonly AppHealth[]
  readonly leader: { readonly node: NodeName; readonly marathon: HttpService }
}

/** Returns, by their ids, why tasks that run don't serve. */
export async function fetchDoubts(
  ctx: ClusterContext,
  { listed: tasks, apps, leader }: Cluster,
  run: RunKnowledge | undefined,
): Promise<ReadonlyMap<string, Doubt>> {
  const running = tasks.filter(({ task }) => task.outcome === 'running')
  const appById = new Map(apps.map(app => [app.id, app]))
  const getApp = ({ seen }: ListedTask) => (seen.isApp ? appById.get(seen.service) : undefined)
  const { replacements, toAsk } = findReplacements(tasks, run)
  const askable = [...toAsk].filter(listed => listed.task.isServing && getApp(listed)?.checks.hasReadinessCheck)

  const needsAppTasks = askable.length > 0 || apps.some(({ checks }) => checks.isCheckedByMarathon)
  const appTasks = needsAppTasks ? await fetchAppTasks(leader.marathon) : new Map<string, AppTask>()
  const questions = askable.flatMap(listed => {
    const task = appTasks.get(listed.task.id)
    return task ? { task, definition: getApp(listed)?.definition ?? {} } : []
  })
  const readyIds = await findReadyTasks(ctx, leader.node, questions)
  const countedHealthy = listCountedHealthy(running, apps)

  const passesChecksOfMarathon = ({ task, seen }: ListedTask, app: AppHealth | undefined): boolean => {
    if (!seen.isApp) return true
    if (!app?.checks.isCheckedByMarathon) return countedHealthy.has(seen.name)
    return passesAllChecks(appTasks.get(task.id), app)
  }
  const { getReadyAfterSeconds } = getLedgerSettings(ctx.file)
  const describeReplacement = (listed: ListedTask, app: AppHealth): ReplacementEvidence => ({
    isReady: toAsk.has(listed) && app.checks.hasReadinessCheck ? readyIds.has(listed.task.id) : undefined,
    runningSeconds: Date.now() / 1000 - listed.task.changedAt,
    readyAfterSeconds: app.checks.hasHealthCheck ? 0 : getReadyAfterSeconds(app.id),
  })

  const doubts = new Map<string, Doubt>()
  for (const listed of running) {
    const app = getApp(listed)
    const doubt = findWhyNotServing({
      isEnding: listed.task.isEnding,
      passesChecksOfMesos: listed.task.isServing,
      passesChecksOfMarathon: passesChecksOfMarathon(listed, app),
      replacement: app && replacements.has(listed) ? describeReplacement(listed, app) : undefined,
    })
    if (doubt) doubts.set(listed.task.id, doubt)
  }
  return doubts
}

/**
 * Once an app has lost a task, each one that the ledger does not have may stand in for it, also one of a deployment.
 * Their readiness is asked only if the run has ended that task, or if it has failed after the run's work on its agent.
 */
function findReplacements(tasks: readonly ListedTask[], run: RunKnowledge | undefined) {
  if (!run) return { replacements: new Set<ListedTask>(), toAsk: new Set<ListedTask>() }
  const { memory, openNodes, touchedNodes, askableApps } = run
  const running = tasks.filter(({ task }) => task.outcome === 'running')
  const killed = tasks.filter(({ task }) => task.outcome === 'killed' || task.isEnding).map(({ seen }) => seen)
  const killedIds = new Set(killed.map(({ id }) => id))

  const watched = [...memory.tasks.values()].filter(({ isApp }) => isApp)
  const lastingIds = new Set(running.filter(({ task }) => !task.isEnding).map(({ task }) => task.id))
  const ended = watched.filter(({ id = '' }) => !lastingIds.has(id))
  const wasEndedByRun = ({ id = '', isDue, node }: WatchedTask): boolean =>
    isDue === true || openNodes.has(node) || (touchedNodes.has(node) && !killedIds.has(id))
  // The ledger does not have the tasks of a new app, but a move ends them too.
  const watchedApps = new Set(watched.map(({ service }) => service))
  const unwatched = killed.filter(
    ({ isApp, service, node }) => isApp && !watchedApps.has(service) && openNodes.has(node),
  )
  const lackingApps = new Set([...ended, ...unwatched].map(({ service }) => service))
  const appsHitByRun = new Set([...ended.filter(wasEndedByRun), ...unwatched].map(({ service }) => service))

  const replacements = running.filter(({ seen }) => {
    // The ledger has the id of only one of a pod's tasks.
    if (!seen.isApp || lastingIds.has(memory.tasks.get(seen.name)?.id ?? '')) return false
    return lackingApps.has(seen.service) || memory.services.get(getServiceKey(seen))?.lowest !== undefined
  })
  // An override ends the wait for a replacement, but does not make it ready.
  const toAsk = replacements.filter(
    ({ seen }) => (appsHitByRun.has(seen.service) && askableApps.get(seen.service)) || memory.unready.has(seen.name),
  )
  return { replacements: new Set(replacements), toAsk: new Set(toAsk) }
}

/**
 * A task of an earlier version has the checks of that version, whose number is not known. A task may also list more
 * results than it has checks: an instance with a volume keeps those of earlier versions for good.
 */
function passesAllChecks(task: AppTask | undefined, { app }: AppHealth): boolean {
  if (!task) return false
  const isEarlier = Date.parse(task.version ?? '') < Date.parse(app?.versionInfo?.lastConfigChangeAt ?? '')
  return countPassedChecks(task) >= (isEarlier ? 1 : (app?.healthChecks.length ?? 1))
}

/**
 * Returns the names of as many instances of each app as Marathon calls healthy, the oldest first. Before 1.8, Mesos does
 * not say that a task without a result has a health check.
 */
function listCountedHealthy(running: readonly ListedTask[], apps: readonly AppHealth[]): ReadonlySet<string> {
  const failing = new Set(running.filter(({ task }) => !task.isServing).map(({ seen }) => seen.name))
  const healthyLeft = new Map(apps.map(({ id, healthy }) => [id, healthy]))
  const healthy = new Set<string>()
  for (const { name, service, isApp } of running
    .map(({ seen }) => seen)
    .toSorted((a, b) => a.startedAt - b.startedAt)) {
    const left = healthyLeft.get(service) ?? 0
    if (!isApp || failing.has(name) || healthy.has(name) || left <= 0) continue
    healthy.add(name)
    healthyLeft.set(service, left - 1)
  }
  return healthy
}
