// Plans `node drain` and `node activate`. Changes nothing.

import { buildActivateAgentsPlan, buildDrainPlan, type DrainAgentsPlanOptions } from '../../../runbooks/drain.ts'
import { refusedError } from '../../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { fetchMesosTasks } from '../../clients/mesos/tasks.ts'
import { parseDurationFlag } from '../../cluster/config/duration-flag.ts'
import { getGateTimeouts } from '../../cluster/config/time-limits.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { buildRestartUnitSuggestion } from '../../cluster/dcos/units.ts'
import { discoverMarathon } from '../../cluster/discovery/discover.ts'
import { getMesosLeaderClient } from '../../cluster/discovery/mesos-leader.ts'
import { fetchNodeVersion } from '../../cluster/discovery/node.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { fetchLiveApps } from '../apps/app-sources.ts'
import { selectDrainableAgents } from './choose-agents.ts'
import { assessDrainImpact, formatDrainImpact } from './drain-impact.ts'

export interface DrainFlags {
  readonly names: readonly string[]
  readonly grace?: string | undefined
  readonly reason?: string | undefined
}

/**
 * Returns the plan for `node drain`.
 * @throws DcosctlError USAGE or REFUSED
 */
export const planNodeDrain = async (ctx: ClusterContext, flags: DrainFlags): Promise<DcosPlan> =>
  buildDrainPlan(await discoverDrainOptions(ctx, flags))

/**
 * Collects the agents, tasks and apps that a drain affects.
 * @throws the same errors as `planNodeDrain`
 */
export async function discoverDrainOptions(
  ctx: ClusterContext,
  { names, grace, reason }: DrainFlags,
): Promise<DrainAgentsPlanOptions> {
  const graceSeconds = grace === undefined ? null : parseDurationFlag('grace', grace)
  const { chosen, others } = await selectDrainableAgents(ctx, names)
  const inactive = chosen.find(({ standing }) => standing === 'not active')
  if (inactive)
    throw refusedError(
      `${inactive.name} is not active, so Mesos can't end its tasks.`,
      buildRestartUnitSuggestion(inactive.name, 'agent'),
    )
  const [tasks, { frameworkId, apps: baseline }, apps] = await Promise.all([
    fetchMesosTasks(await getMesosLeaderClient(ctx)),
    discoverMarathon(ctx),
    fetchLiveApps(ctx),
  ])
  const details = assessDrainImpact(chosen, { tasks, apps, marathon: frameworkId })
  const movesFrom = (node: string) =>
    details.filter(({ on, isBound }) => !isBound && on.some(each => each.node === node)).map(({ name }) => name)
  return {
    cluster: ctx.file.cluster,
    masters: listMasterNames(ctx),
    agents: chosen.map(({ name, address, id }) => ({
      name,
      address,
      id,
      apps: baseline.filter(app => movesFrom(name).includes(app.id)),
      pods: apps.filter(app => app.kind === 'pod' && movesFrom(name).includes(app.id)).map(pod => pod.id),
    })),
    frameworkId,
    ending: details.map(formatDrainImpact),
    hasOthers: others.some(({ standing }) => standing === 'active'),
    grace: graceSeconds,
    reason: reason ?? null,
    patience: getGateTimeouts(ctx.file),
  }
}

/**
 * Returns the plan for `node activate`.
 * @throws DcosctlError USAGE or REFUSED
 */
export async function planNodeActivate(ctx: ClusterContext, names: readonly string[]): Promise<DcosPlan> {
  const { chosen } = await selectDrainableAgents(ctx, names)
  const draining = chosen.find(({ standing }) => standing === 'draining')
  if (draining)
    throw refusedError(
      `${draining.name} is still draining, and Mesos can't cancel that. Activate it when its tasks have ended.`,
      suggest`see how far it is:  dcosctl node list`,
    )
  // Find agents that don't answer over SSH, because Mesos takes minutes to notice that a machine is off.
  const silent = await mapParallel(chosen, maxParallelNodes, async ({ name }) =>
    (await fetchNodeVersion(ctx, name)) === undefined ? [name] : [],
  )
  return buildActivateAgentsPlan({
    silent: silent.flat(),
    cluster: ctx.file.cluster,
    masters: listMasterNames(ctx),
    agents: chosen.map(({ name, id, standing }) => ({ name, id, standing })),
    patience: getGateTimeouts(ctx.file),
  })
}
