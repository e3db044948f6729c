// Suggests rebuilding ZooKeeper if it is broken on a single master.

import { ifThere } from '../base/errors.ts'
import { masterNames, type World } from '../cluster/context/world.ts'
import { askNode } from '../cluster/discovery/node.ts'
import { provesDown } from '../cluster/discovery/outage.ts'
import { adviseOnHost, waitsForQuorum } from '../cluster/discovery/why-down.ts'
import { serverState } from '../cluster/discovery/zookeeper-server.ts'
import { lockHeld } from '../cluster/lock/held.ts'
import { onlyOneOut } from '../plan/facts/zookeeper-members.ts'
import type { NodeName } from '../plan/types.ts'
import type { CheckResult } from './check.ts'

/**
 * Returns the suggestion, or nothing if ZooKeeper runs, the other servers can't supply the data, or the host itself is
 * at fault.
 */
export async function rebuildAdvice(world: World, checks: readonly CheckResult[]): Promise<readonly string[]> {
  const isAbout = ({ id, healthy }: CheckResult) => !healthy && (id === 'zookeeper-quorum' || id === 'all-serving')
  if (!checks.some(isAbout)) return []
  const asked = masterNames(world).map(async name => {
    const state = await ifThere(serverState(world, name), provesDown)
    return { name, mode: state?.mode }
  })
  // Suggest nothing if a server can't be queried, because it may be healthy.
  const node = await Promise.all(asked).then(onlyOneOut, () => undefined)
  const isReached = node !== undefined && (await askNode(world, node).catch(() => undefined))
  if (!isReached || (await waitsForQuorum(world, node)) || (await adviseOnHost(world, node))) return []
  // Ignore errors reading the lock: the restore checks it again.
  const lock = await lockHeld(world).catch(() => undefined)
  return [sayRebuild(node, lock !== undefined)]
}

/** A run that holds the lock must end first: it may have stopped the server. */
const sayRebuild = (node: NodeName, isLocked: boolean): string =>
  `if ZooKeeper on ${node} reports damaged files, ${isLocked ? 'finish or abandon the current run, then ' : ''}rebuild it:  dcosctl restore --only zookeeper --node ${node}`
