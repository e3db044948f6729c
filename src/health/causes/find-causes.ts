// The diagnosis of `dcosctl status`, for commands that show only the causes.
import { OperationError } from '../../base/errors.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import type { DiagnosedCause } from '../status/cluster-status.ts'
import { getHealthStrategyForClusterKind } from '../strategy.ts'
import { backupCauseRules } from './upgrades-and-backups.ts'

/** Diagnoses the cluster without reading the backup store or running health checks. */
export async function diagnoseWithoutBackups(
  ctx: ClusterContext,
  { findsChanges }: { readonly findsChanges: boolean },
): Promise<{ readonly causes: readonly DiagnosedCause[]; readonly outage: string | undefined }> {
  const contextWithoutStore = {
    ...ctx,
    file: { ...ctx.file, store: undefined },
    store: () => Promise.reject(new OperationError('it was not asked')),
  }
  const { collect: collectStatus } = await getHealthStrategyForClusterKind(ctx).loadStatusCollector()
  const { causes, outage } = await collectStatus(contextWithoutStore, new Date(), { findsChanges })
  return { causes: causes.filter(cause => !backupCauseRules.some(({ id }) => id === cause.id)), outage }
}
