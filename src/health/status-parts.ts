// Queries the cluster-wide sections of `dcosctl status`, each independently.

import { setTimeout as pause } from 'node:timers/promises'
import { describeNodeProgress } from '../cli/progress/node-progress.ts'
import { fetchAppStatuses, fetchDeployments } from '../clients/marathon/marathon.ts'
import {
  type ClusterContext,
  createNodeServiceHttpClient,
  listMasterNames,
} from '../cluster/context/cluster-context.ts'
import { queryNodesUntilOneAnswers } from '../cluster/discovery/first-that-answers.ts'
import { findRegisteredFrameworks, type RegisteredFrameworks } from '../cluster/discovery/frameworks.ts'
import { discoverAgents, fetchAgents } from '../cluster/discovery/mesos-leader.ts'
import { findLastBackupBefore } from '../cluster/discovery/newest-backup.ts'
import { findRefusedAgents, listUnregisteredAgents } from '../cluster/discovery/refused-agents.ts'
import { runningStepsHint } from '../cluster/discovery/running-steps.ts'
import { findUnreachableAgents } from '../cluster/discovery/unreachable-agents.ts'
import {
  buildLockHints,
  buildOtherClusterLockHints,
  getWorkstationInfo,
  isDestructiveRestore,
} from '../cluster/lock/advice.ts'
import {
  describeLockHolder,
  describeLockPurpose,
  findLockHolder,
  type LockHolderInfo,
} from '../cluster/lock/lock-holder.ts'
import { readLockFromFirstServingMember } from '../cluster/lock/session.ts'
import { getRunsFolder, type ListedRun, readRun } from '../engine/runs.ts'
import { describeHeldServices } from '../operations/recover/outcome.ts'
import { type AgentStatus, isAgentDeactivated } from '../plan/facts/agent-status.ts'
import { compareNamesNaturally } from '../plan/facts/ranks.ts'
import { listNodesThatRunMayHaveStopped } from '../runs/aftermath.ts'
import { describeLocalRunProgress } from '../runs/local-progress.ts'
import { buildPausedRunHints } from '../runs/outcome.ts'
import { describeSettingsDrift } from '../runs/settings-drift.ts'
import { formatUtcMinute, type RunEvidence } from './causes/cause.ts'
import { countGhostTasks } from './causes/frameworks.ts'
import { type AgentsSummary, type AppsSummary, getQueryValueIfAnswered, type QueryResult } from './cluster-status.ts'
import { findStuckDeployments } from './stuck-deployments.ts'

export async function getAgentsSummary(ctx: ClusterContext): Promise<AgentsSummary> {
  const agents = await discoverAgents(ctx)
  const byName = agents.toSorted((a, b) => compareNamesNaturally(a.name, b.name))
  const of = (is: AgentStatus) => byName.flatMap(({ name, standing }) => (standing === is ? [name] : []))
  const seen = await fetchAgents(ctx)
  const unreachable = seen.unreachable > 0 ? await findUnreachableAgents(ctx) : []
  const unlisted = listUnregisteredAgents(
    ctx,
    agents.map(({ name }) => name),
  )
  const refusals = await findRefusedAgents(ctx, [...of('not active'), ...unlisted])
  // Skip inactive agents without a version: they are already reported as inactive.
  const known = agents.filter(({ version, standing }) => version !== undefined || standing === 'active')
  const versions = Map.groupBy(known, ({ version }) => version ?? 'unknown')
  const active = new Set(of('active'))
  return {
    active: of('active').length,
    inactive: of('not active'),
    missing: unlisted.filter(name => !unreachable.some(({ host }) => 'node' in host && host.node === name)),
    twice: of('not active').filter(name => active.has(name)),
    unreachable,
    refused: refusals.map(({ why }) => why),
    refusals,
    deactivated: byName.filter(isAgentDeactivated).map(({ name, standing }) => ({ name, standing })),
    mesos: Object.fromEntries([...versions].map(([version, those]) => [version, those.length])),
    used: seen.used,
  }
}

export async function getAppsSummary(ctx: ClusterContext): Promise<AppsSummary> {
  const [found, underWay] = await queryNodesUntilOneAnswers(listMasterNames(ctx), node => {
    const marathon = createNodeServiceHttpClient(ctx, node, 'marathon')
    return Promise.all([fetchAppStatuses(marathon), fetchDeployments(marathon)])
  })
  const unhealthy = found.filter(app => app.tasksRunning < app.instances || app.tasksUnhealthy > 0)
  const pods = found.filter(({ isPod }) => isPod).length
  return {
    all: found.length - pods,
    pods,
    unhealthy: unhealthy.map(({ id }) => id).toSorted(),
    runningTasks: found.reduce((sum, { tasksRunning }) => sum + tasksRunning, 0),
    stuck: await findStuckDeployments(ctx, underWay),
    deploying: {
      deployments: underWay.length,
      apps: [...new Set(underWay.flatMap(each => [...each.affectedApps, ...each.affectedPods]))].toSorted(),
    },
  }
}

/** A task may have ended between Marathon's answer and that of Mesos. Marathon hears of it within this time. */
const taskUpdateMs = 2000

/** Asks a second time if Marathon counts more tasks than Mesos, and returns Marathon's count of that time too. */
export async function getFrameworksSummary(
  ctx: ClusterContext,
  apps: Promise<QueryResult<AppsSummary>>,
): Promise<{ readonly frameworks: RegisteredFrameworks; readonly apps?: QueryResult<AppsSummary> }> {
  const frameworks = await findRegisteredFrameworks(ctx)
  if (countGhostTasks(getQueryValueIfAnswered(await apps), frameworks) === 0) return { frameworks }
  await pause(taskUpdateMs)
  const [later, value] = await Promise.all([findRegisteredFrameworks(ctx), getAppsSummary(ctx)])
  return { frameworks: later, apps: { value } }
}

/** Returns who holds the lock, plus the run's progress if it was started on this host. */
export async function getLockSummary(ctx: ClusterContext) {
  const lock = await findLockHolder(ctx, readLockFromFirstServingMember)
  if (!lock) return undefined
  const listed = await readRun(getRunsFolder(process.env, ctx.file.cluster.name), lock.run)
  const progress = await describeLocalRunProgress(listed)
  const lanes = 'state' in listed ? [...listed.state.rollings.values()].flatMap(({ lanes }) => [...lanes]) : []
  return {
    says: [describeLockHolder(lock), progress ?? []].flat().join('. '),
    /** The run's name, if a process is still executing it. */
    followed: lock.driver && lock.run,
    run: await describeLockingRun(ctx, lock, listed),
    /** The nodes that the run is working on, if its journal is on this host. */
    agents: lanes.flatMap(([node, { is }]) => (is === 'under-way' ? [node] : [])),
  }
}

/**
 * Describes the run that holds the lock as a cause. A run that paused on this host gets its original reason and advice.
 */
async function describeLockingRun(ctx: ClusterContext, lock: LockHolderInfo, listed: ListedRun): Promise<RunEvidence> {
  const { who, since, driver, restores } = lock
  const cluster = ctx.file.cluster.name
  const which = `The ${describeLockPurpose(lock)} that ${who.user}@${who.host} began at ${formatUtcMinute(since)}`
  if (driver)
    return { says: `${which} is running.`, next: ['wait until it pauses or ends, then look again:  dcosctl status'] }
  if ('state' in listed && listed.state.status.is === 'paused') {
    const { stop } = listed.state.status
    const held = describeHeldServices(listed.state)
    const frozen = describeSettingsDrift(listed.state, ctx.file)
    const says = [
      `${which} is paused: ${stop.reason.replace(/\.$/, '')}.`,
      ...(held === undefined ? describeNodeProgress(listed.state) : [held]),
      ...frozen,
    ].join(' ')
    const listHints = (hasCause: boolean) =>
      buildPausedRunHints(stop, listed.state, frozen.length > 0, hasCause).filter(line => line !== runningStepsHint)
    const mayHaveStopped = listNodesThatRunMayHaveStopped(listed.state)
    return { says, next: listHints(false), paused: { mayHaveStopped, nextAfterCause: listHints(true) } }
  }
  const says = `${which} ${lock.state === 'paused' ? 'is paused' : 'has stopped half way'}.`
  if (lock.cluster !== ctx.file.cluster.id) return { says, next: buildOtherClusterLockHints(lock) }
  const good = isDestructiveRestore(restores) ? await findLastBackupBefore(ctx, since) : undefined
  const next = buildLockHints(lock, undefined, getWorkstationInfo(cluster, lock.run), good)
  const paused = { mayHaveStopped: 'all', nextAfterCause: next } as const
  return { says: good === undefined ? says : `${says} The last backup before it is ${good}.`, next, paused }
}
