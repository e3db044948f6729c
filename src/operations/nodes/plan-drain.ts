// Plans `node drain` and `node activate`. Changes nothing.

import { buildActivateAgentsPlan, buildDrainPlan, type DrainAgentsPlanOptions } from '../../../runbooks/drain.ts'
import { refusedError } from '../../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { minDrainMesosVersion } from '../../clients/mesos/drain.ts'
import { fetchMesosVersion, isOlderMesosVersion } from '../../clients/mesos/master.ts'
import { fetchMesosTasks, type MesosTask } from '../../clients/mesos/tasks.ts'
import { parseDurationFlag } from '../../cluster/config/duration-flag.ts'
import { getGateTimeouts } from '../../cluster/config/time-limits.ts'
import {
  type ClusterContext,
  createNodeServiceHttpClient,
  listMasterNames,
} from '../../cluster/context/cluster-context.ts'
import { suggestUnitRestart } from '../../cluster/dcos/units.ts'
import { discoverMarathon } from '../../cluster/discovery/discover.ts'
import { fetchFrameworkTasks } from '../../cluster/discovery/framework-tasks.ts'
import { assertNotInMaintenance } from '../../cluster/discovery/maintenance.ts'
import { discoverAgents, findLeadingMaster, getMesosLeaderClient } from '../../cluster/discovery/mesos-leader.ts'
import { fetchNodeVersion } from '../../cluster/discovery/node.ts'
import { discoverRolloutSettings } from '../../cluster/discovery/rollout-settings.ts'
import { fetchVolumes } from '../../cluster/discovery/volumes.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { fetchLiveApps } from '../apps/app-sources.ts'
import { addVolumeNotes, decideKeptVolumes } from '../restore/volumes/decide.ts'
import { findKeptVolumes } from '../restore/volumes/survey.ts'
import { resolveNodeSelection } from './choose-nodes.ts'
import { assessDrainImpact, formatDrainImpact, listDrainLosses } from './drain-impact.ts'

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
  buildDrainPlan(await discoverDrainOptions(ctx, flags), (await discoverRolloutSettings(ctx, [])).watched)

/**
 * Collects the agents, tasks and apps that a drain affects.
 * @throws the same errors as `planNodeDrain`
 */
export async function discoverDrainOptions(
  ctx: ClusterContext,
  { names, grace, reason }: DrainFlags,
): Promise<DrainAgentsPlanOptions> {
  const graceSeconds = grace === undefined ? null : parseDurationFlag('grace', grace)
  const { chosenAgents, otherAgents } = await selectDrainableAgents(ctx, names)
  const inactiveAgent = chosenAgents.find(({ standing }) => standing === 'not active')
  if (inactiveAgent)
    throw refusedError(
      `${inactiveAgent.name} is not active, so Mesos can't end its tasks.`,
      suggestUnitRestart(inactiveAgent.name, 'agent'),
    )
  const [mesosTasks, { frameworkId, apps: marathonApps }, appsAndPods, frameworkTasks] = await Promise.all([
    fetchMesosTasks(await getMesosLeaderClient(ctx)),
    discoverMarathon(ctx),
    fetchLiveApps(ctx),
    fetchFrameworkTasks(ctx),
  ])
  const withVolume = new Set(
    frameworkTasks.flatMap(({ id, framework, holds }) => (holds === 'volume' ? `${framework.id}/${id}` : [])),
  )
  // Mesos lists the tasks of a dead agent as running, until it gives the agent up.
  const connectedIds = new Set(otherAgents.flatMap(({ id, standing }) => (standing === 'not active' ? [] : id)))
  const counts = ({ agent, isNotRunning }: MesosTask) =>
    chosenAgents.some(({ id }) => id === agent) || (connectedIds.has(agent) && !isNotRunning)
  const impactsPerApp = assessDrainImpact(chosenAgents, {
    tasks: mesosTasks.filter(counts),
    apps: appsAndPods,
    marathon: frameworkId,
    withVolume,
  })
  const listMovingApps = (node: string) =>
    impactsPerApp.filter(({ on, isBound }) => !isBound && on.some(entry => entry.node === node)).map(({ name }) => name)
  return {
    cluster: ctx.file.cluster,
    masters: listMasterNames(ctx),
    agents: chosenAgents.map(({ name, address, id: agentId }) => ({
      name,
      address,
      id: agentId,
      apps: marathonApps.filter(marathonApp => listMovingApps(name).includes(marathonApp.id)),
      pods: appsAndPods.filter(app => app.kind === 'pod' && listMovingApps(name).includes(app.id)).map(pod => pod.id),
    })),
    frameworkId,
    endingTasks: impactsPerApp.map(formatDrainImpact),
    losses: impactsPerApp.flatMap(listDrainLosses),
    hasOthers: otherAgents.some(({ standing }) => standing === 'active'),
    graceSeconds,
    reason: reason ?? null,
    timeouts: getGateTimeouts(ctx.file),
  }
}

/**
 * Returns the plan for `node activate`.
 * @throws DcosctlError USAGE or REFUSED
 */
export async function planNodeActivate(ctx: ClusterContext, agentNames: readonly string[]): Promise<DcosPlan> {
  const { chosenAgents } = await selectDrainableAgents(ctx, agentNames)
  const drainingAgent = chosenAgents.find(({ standing }) => standing === 'draining')
  if (drainingAgent)
    throw refusedError(
      `${drainingAgent.name} is still draining, and Mesos can't cancel that. Activate it when its tasks have ended.`,
      suggest`see how far it is:  dcosctl node list`,
    )
  // Find agents that don't answer over SSH, because Mesos takes minutes to notice that a machine is off.
  const noSshNamesPerAgent = await mapParallel(chosenAgents, maxParallelNodes, async ({ name }) =>
    (await fetchNodeVersion(ctx, name)) === undefined ? [name] : [],
  )
  const { volumes } = await fetchVolumes(ctx)
  const held = volumes.filter(
    ({ agentId, isDeactivated }) => isDeactivated && chosenAgents.some(({ id }) => id === agentId),
  )
  const keptVolumes = decideKeptVolumes(await findKeptVolumes(ctx, held))
  const plan = buildActivateAgentsPlan({
    agentsWithoutSsh: noSshNamesPerAgent.flat(),
    cluster: ctx.file.cluster,
    masters: listMasterNames(ctx),
    agents: chosenAgents.map(({ name, id, standing }) => ({ name, id, status: standing })),
    timeouts: getGateTimeouts(ctx.file),
  })
  return addVolumeNotes(plan, keptVolumes)
}

/**
 * Returns the named agents, and all others.
 * @throws DcosctlError USAGE, or REFUSED for a master, an agent that Mesos does not list, or a Mesos that is too old
 */
async function selectDrainableAgents(ctx: ClusterContext, agentNames: readonly string[]) {
  const selectedNodes = await resolveNodeSelection(ctx, { names: agentNames })
  const masterNames = listMasterNames(ctx)
  const selectedMaster = selectedNodes.find(name => masterNames.includes(name))
  if (selectedMaster !== undefined)
    throw refusedError(
      `${selectedMaster} is a master. Only agents can be drained and activated.`,
      suggest`restart masters one at a time:  dcosctl node restart --masters --reason '…'`,
    )
  const registeredAgents = await discoverAgents(ctx)
  const unregistered = selectedNodes.find(name => !registeredAgents.some(registered => registered.name === name))
  if (unregistered !== undefined) {
    await assertNotInMaintenance(ctx, [unregistered])
    throw refusedError(`${unregistered} is not registered with Mesos.`, suggestUnitRestart(unregistered, 'agent'))
  }
  const chosenAgents = registeredAgents.filter(({ name }) => selectedNodes.includes(name))
  const leaderMasterName = await findLeadingMaster(ctx)
  const leaderMesosVersion = await fetchMesosVersion(createNodeServiceHttpClient(ctx, leaderMasterName, 'mesos'))
  const outdatedNode = [{ name: leaderMasterName, version: leaderMesosVersion }, ...chosenAgents].find(leaderOrAgent =>
    isOlderMesosVersion(leaderOrAgent.version ?? minDrainMesosVersion, minDrainMesosVersion),
  )
  if (outdatedNode)
    throw refusedError(
      `${outdatedNode.name} runs Mesos ${outdatedNode.version}. To drain an agent, Mesos has to be ${minDrainMesosVersion} or newer, as in DC/OS 2.0.`,
    )
  return { chosenAgents, otherAgents: registeredAgents.filter(({ name }) => !selectedNodes.includes(name)) }
}
