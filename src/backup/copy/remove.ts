// Makes `backup remove` leave a record in the store, also for a backup that the store has lost.
import { buildRemoveBackupPlan } from '../../../runbooks/sign-or-remove-backups.ts'
import { errorMessage } from '../../base/errors.ts'
import type { ActionHandler, ClusterContext } from '../../cluster/context/cluster-context.ts'
import { openStoreNamedInPlan } from '../../cluster/context/planned-store.ts'
import { whoami } from '../../cluster/lock/whoami.ts'
import { getBackupFolder, hasRemains } from '../../store/backup-folder.ts'
import { recordBackupRemoval, wasBackupRemovedOnPurpose } from '../../store/removed.ts'
import { noManifestDigest, planRemoveBackup } from '../prune/plan-remove.ts'
import { findLostBackup } from './lost-backups.ts'

/**
 * Plans to remove a backup or, if the store has lost it, to stop reporting it as lost.
 * @throws the same errors as `planRemoveBackup`
 */
export async function planRemoveOrForgetLostBackup(
  ctx: ClusterContext,
  backup: string,
  reason: string,
): ReturnType<typeof planRemoveBackup> {
  const { cluster } = ctx.file
  const isLost = (await findLostBackup(ctx))?.backup === backup
  if (!isLost || (await hasRemains(await ctx.store(), getBackupFolder(cluster, backup))))
    return planRemoveBackup(ctx, backup, reason)
  const { where: store } = await ctx.store()
  return {
    plan: buildRemoveBackupPlan({ store, cluster, backup, manifest: noManifestDigest, user: whoami().user, reason }),
    preview: `${backup} is no longer in ${store}.\nIt will not be reported as lost any more.\n`,
    warning: '',
  }
}

export const withRecordingOfBackupRemoval = (
  removalHandler: ActionHandler<'remove-named-backup'>,
): ActionHandler<'remove-named-backup'> => ({
  async probe(action, ctx, stepContext) {
    const probeResult = await removalHandler.probe(action, ctx, stepContext)
    if (probeResult !== 'in-place') return probeResult
    const store = await openStoreNamedInPlan(ctx, action.store)
    return (await wasBackupRemovedOnPurpose(store, ctx.file.cluster.name, action.backup)) ? 'in-place' : 'absent'
  },

  async perform(action, ctx, stepContext) {
    const stepResult = await removalHandler.perform(action, ctx, stepContext)
    const store = await openStoreNamedInPlan(ctx, action.store)
    // Ignore a failure to write the record: credentials that may only delete must still work.
    await recordBackupRemoval(store, ctx.file.cluster.name, action.backup).catch(error =>
      stepContext.log(`the removal is not recorded, so a host may miss the backup: ${errorMessage(error)}`, 'warning'),
    )
    return stepResult
  },
})
