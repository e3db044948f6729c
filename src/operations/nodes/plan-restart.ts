// Plans `node restart`: selects and orders the nodes, and refuses unsafe restarts.

import {
  buildRestartServiceOnNodePlan,
  buildRollingDcosRestartPlan,
  type RestartServiceOptions,
} from '../../../runbooks/restart-nodes.ts'
import { refusedError, usageError } from '../../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { getGateTimeouts } from '../../cluster/config/time-limits.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { interruptedInstallSuggestion } from '../../cluster/dcos/interrupted-swap.ts'
import { dcosUnits } from '../../cluster/dcos/units.ts'
import { discoverMarathon } from '../../cluster/discovery/discover.ts'
import { addTimeEstimates } from '../../cluster/discovery/estimates.ts'
import { findLeadersByMaster } from '../../cluster/discovery/leaders.ts'
import { assertNotInMaintenance, findAgentsInMaintenance } from '../../cluster/discovery/mesos/maintenance.ts'
import { discoverAgents } from '../../cluster/discovery/mesos/mesos-leader.ts'
import { findRefusedAgents } from '../../cluster/discovery/mesos/refused-agents.ts'
import { fetchNodeStatus } from '../../cluster/discovery/nodes/node.ts'
import { discoverRolloutSettings } from '../../cluster/discovery/rollout-settings.ts'
import { explainNoAnswer } from '../../cluster/gates/service-answers.ts'
import { describeLockHolder, findLockHolder } from '../../cluster/lock/lock-holder.ts'
import { readLockFromFirstServingMember } from '../../cluster/lock/session.ts'
import type { NodeService } from '../../plan/actions/node.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { type Risk, riskNote } from '../../plan/risks.ts'
import type { NodeName } from '../../plan/types.ts'
import { addFinalBackup } from '../upgrade/final-backup.ts'
import { addSkippedAgentsNote } from '../upgrade/skipped-agents.ts'
import { planTaskLoss, type TaskLossFlags } from '../upgrade/task-loss.ts'
import { type NodeSelection, resolveNodeSelection } from './choose-nodes.ts'

export interface NodeRestartFlags extends NodeSelection {
  readonly reason: string | undefined
  readonly service?: NodeService | undefined
  readonly plan?: boolean
  readonly accept?: readonly string[] | undefined
}

const outageRisk: Risk = {
  name: 'single-master-outage',
  extent: 1,
  description:
    'There is only one master: while it restarts, the cluster has no ZooKeeper, no Mesos leader and no Marathon.',
  topic: 'stop',
}

/** @throws DcosctlError USAGE */
export function getRestartReason({ reason, plan: isPlanOnly }: NodeRestartFlags): string {
  if (reason !== undefined || isPlanOnly) return reason ?? 'not given yet'
  throw usageError('A restart needs a reason, for the journal.', suggest`say why:  --reason '…'`)
}

/**
 * Returns the plan for `node restart`, without changing anything.
 * @throws DcosctlError USAGE or REFUSED
 */
export async function planNodeRestart(ctx: ClusterContext, flags: NodeRestartFlags): Promise<DcosPlan> {
  if (flags.service) return planRestartServiceOnNode(ctx, flags, flags.service)
  const reason = getRestartReason(flags)
  const selectedNodes = new Set(await resolveNodeSelection(ctx, flags))
  const { file } = ctx
  const allMasters = listMasterNames(ctx)
  const chosenMasters = allMasters.filter(masterName => selectedNodes.has(masterName))
  const risks = chosenMasters.length > 0 && allMasters.length === 1 ? [outageRisk] : []
  const [ledServicesByNode, allAgents, marathonFacts] = await Promise.all([
    findLeadersByMaster(ctx, chosenMasters.length === 1 ? chosenMasters[0] : undefined),
    discoverAgents(ctx),
    discoverMarathon(ctx),
  ])
  const agents = allAgents.filter(({ name }) => selectedNodes.has(name))
  const inactiveAgentNames = [...selectedNodes].filter(
    name => !chosenMasters.includes(name) && !agents.some(agent => agent.name === name && agent.state === 'active'),
  )
  await assertNoRejectedAgent(ctx, inactiveAgentNames)
  await assertAllRegistered(ctx, selectedNodes, [...chosenMasters, ...agents.map(({ name }) => name)])
  const taskLossPlan = await planTaskLoss(ctx, { stopped: agents, reinstalls: false }, flags)
  const mastersWithLeads = chosenMasters.map(name => ({ name, leads: ledServicesByNode.get(name) ?? [] }))
  const plan = buildRollingDcosRestartPlan({
    ...(await discoverRolloutSettings(ctx, agents, { look: taskLossPlan.look })),
    cluster: file.cluster,
    allMasters,
    masters: await withVersions(ctx, mastersWithLeads),
    agents: await withVersions(ctx, agents),
    otherAgents: allAgents.filter(({ name }) => !selectedNodes.has(name)),
    agentsInMaintenance: flags.agents ? (await findAgentsInMaintenance(ctx)).map(({ node }) => node) : [],
    marathon: marathonFacts,
    reason,
    agentLimits: { ...file.upgrade.agents, soak: 0 },
    timeouts: getGateTimeouts(file),
    accepted: taskLossPlan.accepted,
    tasks: taskLossPlan.tasks,
  })
  const wholePlan = taskLossPlan.look ? await addFinalBackup(ctx, plan) : plan
  const withRisks = { ...wholePlan, notes: [...wholePlan.notes, ...risks.map(riskNote)] }
  return addTimeEstimates(flags.agents ? await addSkippedAgentsNote(ctx, withRisks) : withRisks)
}

/** Refuses to restart an agent that Mesos rejects, because a restart doesn't help it. @throws DcosctlError REFUSED */
async function assertNoRejectedAgent(ctx: ClusterContext, inactiveNodes: readonly NodeName[]): Promise<void> {
  await assertNotInMaintenance(ctx, inactiveNodes)
  const [rejectedAgent] = await findRefusedAgents(ctx, inactiveNodes)
  if (rejectedAgent) throw refusedError(`${rejectedAgent.message}.`, rejectedAgent.suggestion)
}

/**
 * Refuses unregistered agents, because the id that they must come back with is unknown.
 * @throws DcosctlError REFUSED
 */
export async function assertAllRegistered(
  ctx: ClusterContext,
  chosenNodes: ReadonlySet<NodeName>,
  registeredNodes: readonly NodeName[],
): Promise<void> {
  const unregisteredNode = [...chosenNodes].find(name => !registeredNodes.includes(name))
  if (unregisteredNode === undefined) return
  await assertNoRejectedAgent(ctx, [unregisteredNode])
  throw refusedError(
    `${unregisteredNode} is not registered with Mesos, so dcosctl can't check its return.`,
    suggest`restart its agent by hand:  dcosctl node exec ${unregisteredNode} --sudo -- systemctl restart ${dcosUnits.agent}`,
  )
}

/**
 * Adds each node's current version, which it must still run after the restart.
 * @throws DcosctlError REFUSED if a node has no version or an interrupted installation
 */
export const withVersions = <N extends { readonly name: NodeName }>(ctx: ClusterContext, nodes: readonly N[]) =>
  mapParallel(nodes, maxParallelNodes, async (node): Promise<N & { readonly version: string }> => {
    const { version, brokenSwap: brokenPackageSwap } = await fetchNodeStatus(ctx, node.name)
    if (version !== undefined && brokenPackageSwap === undefined) return { ...node, version }
    throw refusedError(
      `A package installation was interrupted on ${node.name}. Its services can't be restarted safely.`,
      interruptedInstallSuggestion,
    )
  })

/**
 * Returns the plan that restarts one hung service on one node.
 * @throws DcosctlError USAGE or REFUSED
 */
async function planRestartServiceOnNode(
  ctx: ClusterContext,
  flags: NodeSelection & TaskLossFlags,
  service: NodeService,
): Promise<DcosPlan> {
  const reason = flags.reason ?? 'it hangs'
  const [node, ...extraSelectedNodes] = await resolveNodeSelection(ctx, flags)
  if (node === undefined || extraSelectedNodes.length > 0) throw usageError('With --service, name one node.')
  if (listMasterNames(ctx).includes(node) === (service === 'agent'))
    throw usageError(`${node} runs no ${service}.`, 'masters run zookeeper, mesos and marathon; agents run agent')
  // Ignore errors reading the lock: without a quorum, no run can be working under the lock in ZooKeeper.
  const lock = await findLockHolder(ctx, readLockFromFirstServingMember).catch(() => undefined)
  if (lock?.driver)
    throw refusedError(`A run is at work: ${describeLockHolder(lock)}.`, suggest`wait until it pauses:  dcosctl status`)
  return buildRestartServiceOnNodePlan({
    cluster: ctx.file.cluster,
    node,
    service,
    reason,
    timing: getGateTimeouts(ctx.file).cluster,
    loss: service === 'agent' ? await planLossOnHungAgent(ctx, node, flags) : undefined,
  })
}

/** An agent that answers is not restarted. Without a leader the tasks are not known, which must not hold up a repair. */
async function planLossOnHungAgent(
  ctx: ClusterContext,
  node: NodeName,
  flags: TaskLossFlags,
): Promise<RestartServiceOptions['loss']> {
  const agents = await discoverAgents(ctx).catch(() => undefined)
  if (!agents) return 'unknown'
  if ((await explainNoAnswer(ctx, node, 'agent')) === undefined) return undefined
  return planTaskLoss(
    ctx,
    { stopped: agents.filter(({ name }) => name === node), reinstalls: false, isHung: true },
    flags,
  )
}
