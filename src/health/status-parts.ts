// Queries the cluster-wide sections of `dcosctl status`, each independently.

import { sayHowFar } from '../cli/progress/how-far.ts'
import { apps, deployments } from '../clients/marathon/marathon.ts'
import { masterNames, serviceOn, type World } from '../cluster/context/world.ts'
import { firstThatAnswers } from '../cluster/discovery/first-that-answers.ts'
import { discoverAgents, readAgents } from '../cluster/discovery/mesos-leader.ts'
import { lastBackupBefore } from '../cluster/discovery/newest-backup.ts'
import { absentAgents, refusedAgents } from '../cluster/discovery/refused-agents.ts'
import { seeRunningSteps } from '../cluster/discovery/running-steps.ts'
import { unreachableAgents } from '../cluster/discovery/unreachable-agents.ts'
import { adviceOnOtherCluster, isUndoing, lockAdvice, workstationFor } from '../cluster/lock/advice.ts'
import { type LockHeld, lockHeld, sayLock, sayWork } from '../cluster/lock/held.ts'
import { readLockAtOnce } from '../cluster/lock/session.ts'
import { type ListedRun, readRun, runsFolder } from '../engine/runs.ts'
import { type AgentStanding, isDeactivated } from '../plan/facts/agent-standing.ts'
import { compareNames } from '../plan/facts/ranks.ts'
import { findFrozenSettings } from '../runs/frozen-settings.ts'
import { progressHere } from '../runs/local-progress.ts'
import { nextWhenPaused } from '../runs/outcome.ts'
import { sayMoment } from './causes/cause.ts'
import type { Agents, Apps, Cause } from './cluster-status.ts'
import { stuckDeployments } from './stuck-deployments.ts'

export async function agentsOf(world: World): Promise<Agents> {
  const agents = await discoverAgents(world)
  const byName = agents.toSorted((a, b) => compareNames(a.name, b.name))
  const of = (is: AgentStanding) => byName.flatMap(({ name, standing }) => (standing === is ? [name] : []))
  const seen = await readAgents(world)
  const unreachable = seen.unreachable > 0 ? await unreachableAgents(world) : []
  const unlisted = absentAgents(
    world,
    agents.map(({ name }) => name),
  )
  const refusals = await refusedAgents(world, [...of('not active'), ...unlisted])
  // Skip inactive agents without a version: they are already reported as inactive.
  const known = agents.filter(({ version, standing }) => version !== undefined || standing === 'active')
  const versions = Map.groupBy(known, ({ version }) => version ?? 'unknown')
  const active = new Set(of('active'))
  return {
    active: of('active').length,
    inactive: of('not active'),
    twice: of('not active').filter(name => active.has(name)),
    unreachable,
    refused: refusals.map(({ why }) => why),
    refusals,
    deactivated: byName.filter(isDeactivated).map(({ name, standing }) => ({ name, standing })),
    mesos: Object.fromEntries([...versions].map(([version, those]) => [version, those.length])),
    used: seen.used,
  }
}

export async function appsOf(world: World): Promise<Apps> {
  const [found, underWay] = await firstThatAnswers(masterNames(world), node => {
    const marathon = serviceOn(world, node, 'marathon')
    return Promise.all([apps(marathon), deployments(marathon)])
  })
  const unhealthy = found.filter(app => app.tasksRunning < app.instances || app.tasksUnhealthy > 0)
  const pods = found.filter(({ isPod }) => isPod).length
  return {
    all: found.length - pods,
    pods,
    unhealthy: unhealthy.map(({ id }) => id).toSorted(),
    stuck: await stuckDeployments(world, underWay),
    deploying: {
      deployments: underWay.length,
      apps: [...new Set(underWay.flatMap(each => [...each.affectedApps, ...each.affectedPods]))].toSorted(),
    },
  }
}

/** Returns who holds the lock, plus the run's progress if it was started on this host. */
export async function lockOf(world: World) {
  const lock = await lockHeld(world, readLockAtOnce)
  if (!lock) return undefined
  const listed = await readRun(runsFolder(process.env, world.file.cluster.name), lock.run)
  const progress = await progressHere(listed)
  const lanes = 'state' in listed ? [...listed.state.rollings.values()].flatMap(({ lanes }) => [...lanes]) : []
  return {
    says: [sayLock(lock), progress ?? []].flat().join('. '),
    /** The run's name, if a process is still executing it. */
    followed: lock.driver && lock.run,
    run: await runOf(world, lock, listed),
    /** The nodes that the run is working on, if its journal is on this host. */
    agents: lanes.flatMap(([node, { is }]) => (is === 'under-way' ? [node] : [])),
  }
}

/**
 * Describes the run that holds the lock as a cause. A run that paused on this host gets its original reason and advice.
 */
async function runOf(world: World, lock: LockHeld, listed: ListedRun): Promise<Pick<Cause, 'says' | 'next'>> {
  const { who, since, driver, restores } = lock
  const cluster = world.file.cluster.name
  const which = `The ${sayWork(lock)} that ${who.user}@${who.host} began at ${sayMoment(since)}`
  if (driver)
    return { says: `${which} is running.`, next: ['wait until it pauses or ends, then look again:  dcosctl status'] }
  if ('state' in listed && listed.state.status.is === 'paused') {
    const { stop } = listed.state.status
    const frozen = findFrozenSettings(listed.state, world.file)
    const says = [`${which} is paused: ${stop.reason.replace(/\.$/, '')}.`, ...sayHowFar(listed.state), ...frozen].join(
      ' ',
    )
    const next = nextWhenPaused(stop, listed.state, frozen.length > 0)
    return { says, next: next.filter(line => line !== seeRunningSteps) }
  }
  const says = `${which} ${lock.state === 'paused' ? 'is paused' : 'has stopped half way'}.`
  if (lock.cluster !== world.file.cluster.id) return { says, next: adviceOnOtherCluster(lock) }
  const good = isUndoing(restores) ? await lastBackupBefore(world, since) : undefined
  const next = lockAdvice(lock, undefined, workstationFor(cluster, lock.run), good)
  return { says: good === undefined ? says : `${says} The last backup before it is ${good}.`, next }
}
