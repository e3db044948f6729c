// Plans `node restart --service`. Changes nothing.
import { buildRestartServiceOnNodePlan } from '../../../runbooks/restart-service.ts'
import { refusedError, usageError } from '../../base/errors.ts'
import { getGateTimeouts } from '../../cluster/config/time-limits.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { describeLockHolder, findLockHolder } from '../../cluster/lock/lock-holder.ts'
import { readLockFromFirstServingMember } from '../../cluster/lock/session.ts'
import type { NodeService } from '../../plan/actions.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { type NodeSelection, resolveNodeSelection } from './choose-nodes.ts'

/**
 * Returns the plan that restarts one hung service on one node.
 * @throws DcosctlError USAGE or REFUSED
 */
export async function planRestartServiceOnNode(
  ctx: ClusterContext,
  chosen: NodeSelection,
  service: NodeService,
  reason = 'it hangs',
): Promise<DcosPlan> {
  const [node, ...others] = await resolveNodeSelection(ctx, chosen)
  if (node === undefined || others.length > 0) throw usageError('With --service, name one node.')
  if (listMasterNames(ctx).includes(node) === (service === 'agent'))
    throw usageError(`${node} runs no ${service}.`, 'masters run zookeeper, mesos and marathon; agents run agent')
  // Ignore errors reading the lock: without a quorum, no run can be working under the lock in ZooKeeper.
  const lock = await findLockHolder(ctx, readLockFromFirstServingMember).catch(() => undefined)
  if (lock?.driver)
    throw refusedError(`A run is at work: ${describeLockHolder(lock)}.`, 'wait until it pauses:  dcosctl status')
  return buildRestartServiceOnNodePlan({
    cluster: ctx.file.cluster,
    node,
    service,
    reason,
    patience: getGateTimeouts(ctx.file).cluster,
  })
}
