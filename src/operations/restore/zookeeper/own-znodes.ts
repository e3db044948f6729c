// Puts the lock of the restoring run into the restored ZooKeeper data.

import { Failed } from '../../../base/errors.ts'
import type { World } from '../../../cluster/context/world.ts'
import { lookAtDisks } from '../../../cluster/lock/disks/look.ts'
import { claimsOn } from '../../../cluster/lock/disks/majority.ts'
import { type ClaimNode, counterBytes, paths, toBytes } from '../../../cluster/lock/zookeeper/format.ts'
import type { StepContext } from '../../../engine/ports.ts'
import type { OwnZnode } from '../../../formats/zookeeper/image.ts'

/**
 * Returns the lock znodes that keep other runs out until this one has ended.
 * @throws Error if no master has the run's lock on disk
 */
export async function ownZnodes(world: World, { run }: Pick<StepContext, 'run'>): Promise<readonly OwnZnode[]> {
  const held = claimsOn(await lookAtDisks(world)).find(({ node }) => node.run === run)
  if (!held) throw new Failed(`no master has the lock of run ${run} on its disk`)
  const { format, cluster, runbook, who, since, token } = held.node
  const claim: ClaimNode = { format, cluster, run, runbook, who, since, state: 'running', token }
  return [
    { path: paths.root, data: Buffer.alloc(0), children: 3 },
    { path: paths.token, data: counterBytes(token), children: 0 },
    { path: paths.claim, data: toBytes(claim), children: 0 },
    { path: paths.reading, data: Buffer.alloc(0), children: 0 },
  ]
}
