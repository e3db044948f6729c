// Plans `node restart --service`. Changes nothing.
import { restartService } from '../../../runbooks/restart-service.ts'
import { refused, wrongUsage } from '../../base/errors.ts'
import { patienceOf } from '../../cluster/config/time-limits.ts'
import { masterNames, type World } from '../../cluster/context/world.ts'
import { lockHeld, sayLock } from '../../cluster/lock/held.ts'
import { readLockAtOnce } from '../../cluster/lock/session.ts'
import type { OneService } from '../../plan/actions.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { type ChosenNodes, chooseNodes } from './choose-nodes.ts'

/**
 * Returns the plan that restarts one hung service on one node.
 * @throws DcosctlError USAGE or REFUSED
 */
export async function planRestartService(
  world: World,
  chosen: ChosenNodes,
  service: OneService,
  reason = 'it hangs',
): Promise<DcosPlan> {
  const [node, ...others] = await chooseNodes(world, chosen)
  if (node === undefined || others.length > 0) throw wrongUsage('With --service, name one node.')
  if (masterNames(world).includes(node) === (service === 'agent'))
    throw wrongUsage(`${node} runs no ${service}.`, 'masters run zookeeper, mesos and marathon; agents run agent')
  // Ignore errors reading the lock: without a quorum, no run can be working under the lock in ZooKeeper.
  const lock = await lockHeld(world, readLockAtOnce).catch(() => undefined)
  if (lock?.driver) throw refused(`A run is at work: ${sayLock(lock)}.`, 'wait until it pauses:  dcosctl status')
  return restartService({
    cluster: world.file.cluster,
    node,
    service,
    reason,
    patience: patienceOf(world.file).cluster,
  })
}
