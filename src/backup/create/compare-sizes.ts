// Compares the sizes of a new backup with the normal ones.

import { errorMessage, truncateMessage } from '../../base/errors.ts'
import { withoutLineBreaks } from '../../base/line-breaks.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { addUninstalledServices } from '../../cluster/discovery/marathon/uninstalled-services.ts'
import { findNormalSizesInStores, getBackupCatalog } from '../../cluster/discovery/store/newest-backup.ts'
import type { LastingZnodeTracker } from '../../formats/zookeeper/lasting-znodes.ts'
import type { LossFields } from '../../store/backup-writer.ts'
import { takeCensus } from '../../store/census.ts'
import { measureBackup, shrinkLimit } from '../../store/loss.ts'
import type { BackupObject } from '../../store/manifest.ts'
import type { Store } from '../../store/store.ts'
import { judgeSizes } from '../../store/verdict.ts'

/** Reads the normal sizes while the objects are copied. The result compares the new objects with them. */
export function beginComparison(ctx: ClusterContext, store: Store, now: Date) {
  const findNormal = async () => {
    const catalog = await getBackupCatalog({ ...ctx, store: async () => store }, { now, goesOnIfUnreadable: true })
    return findNormalSizesInStores(ctx, catalog)
  }
  const normalOrReason = findNormal().catch(error => truncateMessage(withoutLineBreaks(errorMessage(error))))

  return async (
    objects: BackupObject[],
    tree: LastingZnodeTracker | undefined,
    lossAccepted: LossFields['lossAccepted'],
  ): Promise<LossFields> => {
    const normal = await normalOrReason
    const known = typeof normal === 'string' ? undefined : normal
    const census =
      tree && (await addUninstalledServices(ctx, takeCensus(tree, known?.copies), known?.sizes.znodes?.census))

    const sizes = measureBackup({ objects })
    const withUnits = census && sizes.znodes ? { ...sizes, znodes: { ...sizes.znodes, census } } : sizes
    const limitPercent = ctx.file.checks.limits[shrinkLimit.id]
    return judgeSizes(withUnits, normal, { limitPercent, nowMs: now.getTime(), lossAccepted })
  }
}
