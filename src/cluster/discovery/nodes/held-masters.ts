// Finds masters on which an unfinished recovery keeps services stopped.

import { refusedError } from '../../../base/errors.ts'
import { formatFullList } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { getClusterKindAdapter } from '../../context/kind.ts'
import { fetchNodeStatus } from './node.ts'

/**
 * Refuses while a recovery has not finished, since the masters may have no data or another cluster's. Masters that
 * can't be asked are left to the caller.
 * @throws DcosctlError REFUSED
 */
export async function refuseWhileRecoveryIsUnfinished(ctx: ClusterContext): Promise<void> {
  const masterNames = getClusterKindAdapter(ctx).listDcosMasters(ctx)
  // The answer from the login costs nothing. Only a hold is asked again, because it may have ended since.
  const checkHeld = async (name: string) =>
    (await fetchNodeStatus(ctx, name, Number.POSITIVE_INFINITY)).isHeld && (await fetchNodeStatus(ctx, name)).isHeld
  const isHeldPerMaster = await Promise.all(masterNames.map(masterName => checkHeld(masterName).catch(() => false)))
  const heldMasters = masterNames.filter((_, masterIndex) => isHeldPerMaster[masterIndex])
  if (heldMasters.length === 0) return
  throw refusedError(
    `A recovery has not finished on ${formatFullList(heldMasters)}, so the cluster's data may not be back yet.`,
    suggest`see how to finish it:  dcosctl status`,
  )
}
