// Checks that nothing runs worse than when the plan was made, at the end of a run and between two agents.

import { errorMessage } from '../../base/errors.ts'
import { formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { fetchAppStatuses } from '../../clients/marathon/marathon.ts'
import { fetchMesosTasks } from '../../clients/mesos/tasks.ts'
import { omitFalse } from '../../plan/builders.ts'
import { describeMissingTasks, listDegradedApps, nameMissingTasks } from '../../plan/facts/missing-tasks.ts'
import { gateOverrideCommandTemplate } from '../../plan/override.ts'
import { sanitizeName } from '../../plan/values.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { toAppBaselines } from '../discovery/discover.ts'
import { findMarathonLeader } from '../discovery/marathon.ts'
import { fetchAgents, getAgentName, getMesosLeaderClient } from '../discovery/mesos-leader.ts'
import { createCachedRequest } from '../discovery/request-cache.ts'
import { nameAbsentAgent } from './agents-registered.ts'
import type { GateCheck } from './checker.ts'

interface Difference {
  readonly text: string
  /** For an override, if not the text. */
  readonly names?: readonly string[]
  readonly isApp?: true
}

export const describeDeletedApp = (appId: string): string => `app ${appId} is gone`

const continueWithoutDeletedSuggestion = suggest`go on without what was deleted, and restore it afterwards:  ${gateOverrideCommandTemplate}`

export const agentsAndAppsMatchBaselineCheck: GateCheck<'as-before'> = async (
  { baseline, followsScaling, idsMayChange },
  ctx,
  _signal,
  _again,
  activeRunInfo,
) => {
  const expectedText = 'the same agents, apps as healthy as before, the same Marathon framework'
  const [{ agents }, { marathon, info }] = await Promise.all([fetchAgents(ctx), findMarathonLeader(ctx)])
  const currentApps = toAppBaselines(await fetchAppStatuses(marathon))
  const worse: Difference[] = []
  const deletedAppIds: string[] = []
  // An agent that was drained in the meantime does not count as lost.
  const connectedAgents = agents.filter(({ standing }) => standing !== 'not active')
  const currentAgentIdByNode = new Map(connectedAgents.map(connected => [getAgentName(ctx, connected), connected.id]))
  const baselineAgents = baseline.agents.filter(({ node }) => !activeRunInfo?.dropped.has(node))
  const isNewIdAccepted = (node: string) =>
    activeRunInfo
      ?.listOverridden?.()
      .some(({ check }) => check.ask === 'agent-registered' && 'node' in check && check.node === node)
  for (const { node: agentName, id: baselineId } of baselineAgents) {
    if (!currentAgentIdByNode.has(agentName))
      worse.push({ text: `agent ${agentName} is gone`, names: [nameAbsentAgent(agentName)] })
    else if (currentAgentIdByNode.get(agentName) !== baselineId && !idsMayChange && !isNewIdAccepted(agentName))
      worse.push({ text: `agent ${agentName} has a new id` })
  }
  if (baseline.frameworkId !== info.frameworkId)
    worse.push({ text: `Marathon's framework id is ${info.frameworkId ?? 'none'}` })
  const currentAppsById = new Map(currentApps.map(currentApp => [currentApp.id, currentApp]))
  for (const baselineApp of baseline.apps) {
    const currentApp = currentAppsById.get(baselineApp.id)
    if (!currentApp && !followsScaling) deletedAppIds.push(baselineApp.id)
    if (!currentApp) continue
    const { id, instances, running, unhealthy } = currentApp
    const neededTasks = Math.min(baselineApp.running, instances)
    if (running - unhealthy >= Math.min(baselineApp.running - baselineApp.unhealthy, instances)) continue
    const text = `app ${id} ${running < neededTasks ? `runs ${running} of ${neededTasks}` : `has ${unhealthy} unhealthy tasks`}`
    worse.push({ text, names: nameMissingTasks(currentApp), isApp: true })
  }
  if (worse.length + deletedAppIds.length === 0) {
    // A gate that follows scaling is that of one agent, and the end of the run has one more.
    const warning = followsScaling
      ? undefined
      : await warnOfAbsentSchedulers(ctx).catch(
          error => `can't tell whether all schedulers are connected: ${errorMessage(error)}`,
        )
    const saw = `agents: ${baselineAgents.length}, apps: ${baseline.apps.length}`
    const unseenIds = (idsMayChange && !followsScaling ? baselineAgents : []).flatMap(({ node, id: plannedId }) => {
      const id = currentAgentIdByNode.get(node) ?? plannedId
      return id === (activeRunInfo?.newIds?.get(node) ?? plannedId) ? [] : { node, id }
    })
    const warnings = omitFalse(
      warning ?? false,
      unseenIds.length > 0 &&
        `new ids that no turn has seen, so these may be other machines: ${formatShortList(unseenIds.map(({ node }) => node))}`,
    ).join('; ')
    const [newId] = unseenIds
    return { well: true, saw, wanted: expectedText, ...(warnings && { warning: warnings }), ...(newId && { newId }) }
  }
  // Waiting won't bring back a deleted app, and nobody can restore it while this run holds the lock.
  const remedy = worse.length === 0 ? continueWithoutDeletedSuggestion : suggest`see the whole cluster:  dcosctl status`
  const found: readonly Difference[] = [...worse, ...deletedAppIds.map(appId => ({ text: describeDeletedApp(appId) }))]
  const saw = formatShortList(
    found.map(({ text }) => text),
    '; ',
  )
  const differences = found.flatMap(({ text, names }) => names ?? text)
  return {
    well: false,
    saw,
    wanted: expectedText,
    remedy,
    differences,
    ...(found.every(({ isApp }) => isApp) && { mayFlap: true }),
    ...(deletedAppIds.length > 0 && { deleted: deletedAppIds }),
  }
}

/** Some schedulers never find a new leader. Their tasks run on, but nobody replaces one that ends. */
async function warnOfAbsentSchedulers(ctx: ClusterContext): Promise<string | undefined> {
  const tasks = await fetchMesosTasks(await getMesosLeaderClient(ctx))
  const names = new Set(
    tasks.flatMap(({ framework, hasEnded }) => (hasEnded || framework.connected ? [] : sanitizeName(framework.name))),
  )
  if (names.size === 0) return undefined
  return `the scheduler of ${formatShortList([...names])} is not connected to Mesos. Restart it, if it does not find the leading master by itself`
}

/**
 * Returns Marathon's apps. The answer is cached, because every agent in progress needs this list, which may be long.
 */
const getCachedApps = createCachedRequest(fetchAppStatuses, 2000, 'marathon')

export const fetchRecentApps = async (ctx: ClusterContext) => getCachedApps(ctx, (await findMarathonLeader(ctx)).node)

export const appsNoWorseCheck: GateCheck<'apps-no-worse'> = async ({ node, baseline }, ctx) => {
  const expectedText = 'no app lacks more tasks than before'
  const { agents } = await fetchAgents(ctx)
  const agentOfNode = agents.find(listedAgent => getAgentName(ctx, listedAgent) === node)
  // Apps may be missing the tasks of this agent. The following steps bring it back, so don't block them.
  if (!agentOfNode || agentOfNode.standing === 'not active')
    return { well: true, saw: `not compared: ${node} is down and has to come back first`, wanted: expectedText }
  const degradedApps = listDegradedApps(toAppBaselines(await fetchRecentApps(ctx)), baseline)
  if (degradedApps.length === 0) return { well: true, saw: 'none lacks more tasks', wanted: expectedText }
  return {
    well: false,
    saw: formatShortList(degradedApps.map(describeMissingTasks)),
    wanted: expectedText,
    remedy: suggest`fix or suspend these apps; or accept them as they are:  ${gateOverrideCommandTemplate}`,
    differences: degradedApps.flatMap(nameMissingTasks),
    mayFlap: true,
  }
}
