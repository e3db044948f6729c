// Removes a backup: either one that the rules, applied again, don't keep, or one that the operator named.

import { OperationError } from '../../base/errors.ts'
import type { ActionHandler } from '../../cluster/context/action-handler.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { backupReplacedSincePlanningError, openStoreNamedInPlan } from '../../cluster/context/planned-store.ts'
import {
  deleteBackup,
  findObjectLockReason,
  getBackupFolder,
  hashStoredManifestFile,
} from '../../store/backup-folder.ts'
import { readManifest } from '../../store/read-manifest.ts'
import { recheckReasonToKeepBackup } from './read-back.ts'
import { removeBackupUnlessLocked } from './remove-unless-locked.ts'

async function probeBackupFolder(
  { backup, store: meant }: { readonly backup: string; readonly store: string },
  ctx: ClusterContext,
) {
  const store = await openStoreNamedInPlan(ctx, meant)
  for await (const _ of store.list(getBackupFolder(ctx.file.cluster, backup))) return 'absent'
  return 'in-place'
}

export const removeExpiredBackupHandler: ActionHandler<'remove-backup'> = {
  probe: probeBackupFolder,

  async perform({ backup, rules, store: meant }, ctx, { log }) {
    const store = await openStoreNamedInPlan(ctx, meant)
    const { cluster } = ctx.file
    const seen = await readManifest(store, cluster.name, backup)
    if ('manifest' in seen) {
      if (seen.manifest.cluster.id !== cluster.id)
        throw new OperationError(`${backup} is not deleted: it belongs to cluster ${seen.manifest.cluster.id}`)
      const kept = await recheckReasonToKeepBackup(ctx, store, { backup, rules }, log)
      if (kept !== undefined) return `not deleted after all: ${kept}`
    } else if (!seen.missing) throw new OperationError(`${backup} is not deleted: ${seen.problem}`)
    // If the manifest is already gone, an earlier removal, here or on another host, was left unfinished.
    return removeBackupUnlessLocked(store, cluster, backup)
  },
}

export const removeNamedBackupHandler: ActionHandler<'remove-named-backup'> = {
  probe: probeBackupFolder,

  async perform({ store: meant, backup, manifest }, ctx) {
    const store = await openStoreNamedInPlan(ctx, meant)
    const { cluster } = ctx.file
    const seen = await hashStoredManifestFile(store, cluster, backup)
    // If the manifest is gone, we removed it before we were interrupted.
    if (seen !== undefined && seen !== manifest) throw backupReplacedSincePlanningError(backup)
    const keys = (await Array.fromAsync(store.list(getBackupFolder(cluster, backup)))).map(({ key }) => key)
    const kept = await findObjectLockReason(store, keys)
    if (kept !== undefined) throw new OperationError(`${backup} is ${kept}`)
    await deleteBackup(store, cluster, backup)
    return `${keys.length} objects`
  },
}
