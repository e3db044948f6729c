// Plans `node drain` and `node activate`. Changes nothing.

import { buildActivateAgentsPlan, buildDrainPlan, type DrainAgentsPlanOptions } from '../../../runbooks/drain.ts'
import { refusedError } from '../../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { minDrainMesosVersion } from '../../clients/mesos/drain.ts'
import { fetchMesosVersion, isOlderMesosVersion } from '../../clients/mesos/master.ts'
import { parseDurationFlag } from '../../cluster/config/duration-flag.ts'
import { getGateTimeouts } from '../../cluster/config/time-limits.ts'
import {
  type ClusterContext,
  createNodeServiceHttpClient,
  listMasterNames,
} from '../../cluster/context/cluster-context.ts'
import { suggestUnitRestart } from '../../cluster/dcos/units.ts'
import { assertNotInMaintenance } from '../../cluster/discovery/mesos/maintenance.ts'
import { discoverAgents, findLeadingMaster } from '../../cluster/discovery/mesos/mesos-leader.ts'
import { fetchVolumes } from '../../cluster/discovery/mesos/volumes.ts'
import { fetchNodeVersion } from '../../cluster/discovery/nodes/node.ts'
import { discoverRolloutSettings, discoverServices, type FirstLook } from '../../cluster/discovery/rollout-settings.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { fetchRoom } from '../capacity/find-room.ts'
import { discoverOutages } from '../capacity/plan-outages.ts'
import { addVolumeNotes, decideKeptVolumes } from '../restore/volumes/decide.ts'
import { findKeptVolumes } from '../restore/volumes/survey.ts'
import { resolveNodeSelection } from './choose-nodes.ts'

export interface DrainFlags {
  readonly names: readonly string[]
  readonly grace?: string | undefined
  readonly reason?: string | undefined
  readonly accept?: readonly string[] | undefined
}

/**
 * Returns the plan for `node drain`.
 * @throws DcosctlError USAGE or REFUSED
 */
export async function planNodeDrain(ctx: ClusterContext, flags: DrainFlags): Promise<DcosPlan> {
  const options = await discoverDrainOptions(ctx, flags)
  return buildDrainPlan(options, (await discoverRolloutSettings(ctx, [], { look: options.look })).watched)
}

/**
 * Collects the agents, tasks and apps that a drain affects.
 * @throws the same errors as `planNodeDrain`
 */
export async function discoverDrainOptions(
  ctx: ClusterContext,
  { names, grace, reason, accept = [] }: DrainFlags,
): Promise<DrainAgentsPlanOptions & { readonly look: FirstLook }> {
  const graceSeconds = grace === undefined ? null : parseDurationFlag('grace', grace)
  const { chosenAgents, otherAgents } = await selectDrainableAgents(ctx, names)
  const inactiveAgent = chosenAgents.find(({ state }) => state === 'not active')
  if (inactiveAgent)
    throw refusedError(
      `${inactiveAgent.name} is not active, so Mesos can't end its tasks.`,
      suggestUnitRestart(inactiveAgent.name, 'agent'),
    )
  const [look, findShortages] = await Promise.all([discoverServices(ctx), fetchRoom(ctx)])
  const nodes = chosenAgents.map(({ name }) => name)
  const question = { nodes, ends: () => true, stayDown: true, findShortages, accepts: accept }
  const outages = await discoverOutages(ctx, look, { ...question, restartsSingleApps: true })
  return {
    look: outages.look,
    cluster: ctx.file.cluster,
    masters: listMasterNames(ctx),
    agents: chosenAgents,
    outages,
    hasOthers: otherAgents.some(({ state }) => state === 'active'),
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
  const drainingAgent = chosenAgents.find(({ state }) => state === 'draining')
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
    agents: chosenAgents.map(({ name, id, state }) => ({ name, id, status: state })),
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
