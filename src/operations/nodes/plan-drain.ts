// Plans `node drain` and `node activate`. Changes nothing.
import { activateAgents, type DrainOptions, drainAgents } from '../../../runbooks/drain.ts'
import { refused } from '../../base/errors.ts'
import { mapParallel, nodesAtOnce } from '../../base/parallel.ts'
import { listedTasks } from '../../clients/mesos/tasks.ts'
import { durationOf } from '../../cluster/config/duration-flag.ts'
import { patienceOf } from '../../cluster/config/time-limits.ts'
import { masterNames, type World } from '../../cluster/context/world.ts'
import { restartOn } from '../../cluster/dcos/units.ts'
import { leadingMesos } from '../../cluster/discovery/mesos-leader.ts'
import { versionOn } from '../../cluster/discovery/node.ts'
import { surveyMarathon } from '../../cluster/discovery/survey.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { liveApps } from '../apps/app-sources.ts'
import { chooseAgents } from './choose-agents.ts'
import { endingOn, sayEnding } from './ending-tasks.ts'

export interface DrainFlags {
  readonly names: readonly string[]
  readonly grace?: string | undefined
  readonly reason?: string | undefined
}

/**
 * Returns the plan for `node drain`.
 * @throws DcosctlError USAGE or REFUSED
 */
export const planDrain = async (world: World, flags: DrainFlags): Promise<DcosPlan> =>
  drainAgents(await surveyDrain(world, flags))

/**
 * Collects the agents, tasks and apps that a drain affects.
 * @throws the same errors as `planDrain`
 */
export async function surveyDrain(world: World, { names, grace, reason }: DrainFlags): Promise<DrainOptions> {
  const seconds = grace === undefined ? null : durationOf('grace', grace)
  const { chosen, others } = await chooseAgents(world, names)
  const away = chosen.find(({ standing }) => standing === 'not active')
  if (away) throw refused(`${away.name} is not active, so Mesos can't end its tasks.`, restartOn(away.name, 'agent'))
  const [tasks, { frameworkId, apps: baseline }, apps] = await Promise.all([
    listedTasks(await leadingMesos(world)),
    surveyMarathon(world),
    liveApps(world),
  ])
  const ending = endingOn(chosen, { tasks, apps, marathon: frameworkId })
  const movesFrom = (node: string) =>
    ending.filter(({ on, isBound }) => !isBound && on.some(each => each.node === node)).map(({ name }) => name)
  return {
    cluster: world.file.cluster,
    masters: masterNames(world),
    agents: chosen.map(({ name, address, id }) => ({
      name,
      address,
      id,
      apps: baseline.filter(app => movesFrom(name).includes(app.id)),
      pods: apps.filter(app => app.kind === 'pod' && movesFrom(name).includes(app.id)).map(pod => pod.id),
    })),
    frameworkId,
    ending: ending.map(sayEnding),
    hasOthers: others.some(({ standing }) => standing === 'active'),
    grace: seconds,
    reason: reason ?? null,
    patience: patienceOf(world.file),
  }
}

/**
 * Returns the plan for `node activate`.
 * @throws DcosctlError USAGE or REFUSED
 */
export async function planActivate(world: World, names: readonly string[]): Promise<DcosPlan> {
  const { chosen } = await chooseAgents(world, names)
  const draining = chosen.find(({ standing }) => standing === 'draining')
  if (draining)
    throw refused(
      `${draining.name} is still draining, and Mesos can't cancel that. Activate it when its tasks have ended.`,
      'see how far it is:  dcosctl node list',
    )
  // Check over SSH, because Mesos takes minutes to notice that a machine is off.
  const silent = await mapParallel(chosen, nodesAtOnce, async ({ name }) =>
    (await versionOn(world, name)) === undefined ? [name] : [],
  )
  return activateAgents({
    silent: silent.flat(),
    cluster: world.file.cluster,
    masters: masterNames(world),
    agents: chosen.map(({ name, id, standing }) => ({ name, id, standing })),
    patience: patienceOf(world.file),
  })
}
