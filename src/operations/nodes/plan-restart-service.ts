// Plans `node restart --service`. Changes nothing.

import { buildRestartServiceOnNodePlan, type RestartServiceOptions } from '../../../runbooks/restart-service.ts'
import { refusedError, usageError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { getGateTimeouts } from '../../cluster/config/time-limits.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { discoverAgents } from '../../cluster/discovery/mesos-leader.ts'
import { explainNoAnswer } from '../../cluster/gates/service-answers.ts'
import { describeLockHolder, findLockHolder } from '../../cluster/lock/lock-holder.ts'
import { readLockFromFirstServingMember } from '../../cluster/lock/session.ts'
import type { NodeService } from '../../plan/actions.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import type { NodeName } from '../../plan/types.ts'
import { planTaskLoss, type TaskLossFlags } from '../upgrade/task-loss.ts'
import { type NodeSelection, resolveNodeSelection } from './choose-nodes.ts'

/**
 * Returns the plan that restarts one hung service on one node.
 * @throws DcosctlError USAGE or REFUSED
 */
export async function planRestartServiceOnNode(
  ctx: ClusterContext,
  flags: NodeSelection & TaskLossFlags,
  service: NodeService,
  by: string,
): Promise<DcosPlan> {
  const reason = flags.reason ?? 'it hangs'
  const [node, ...others] = await resolveNodeSelection(ctx, flags)
  if (node === undefined || others.length > 0) throw usageError('With --service, name one node.')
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
    patience: getGateTimeouts(ctx.file).cluster,
    loss: service === 'agent' ? await planLossOnHungAgent(ctx, node, { ...flags, reason }, by) : undefined,
  })
}

/** An agent that answers is not restarted. Without a leader the tasks are not known, which must not hold up a repair. */
async function planLossOnHungAgent(
  ctx: ClusterContext,
  node: NodeName,
  flags: TaskLossFlags,
  by: string,
): Promise<RestartServiceOptions['loss']> {
  const agents = await discoverAgents(ctx).catch(() => undefined)
  if (!agents) return 'unknown'
  if ((await explainNoAnswer(ctx, node, 'agent')) === undefined) return undefined
  return planTaskLoss(ctx, { stopped: agents.filter(({ name }) => name === node), reinstalls: false }, flags, by)
}
