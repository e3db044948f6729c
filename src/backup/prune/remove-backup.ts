// Removes a backup: one that the rules, applied again, don't keep, one that the operator named, or an incomplete one.

import { OperationError } from '../../base/errors.ts'
import { formatBytes } from '../../base/text/bytes.ts'
import type { ActionHandler } from '../../cluster/context/action-handler.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { backupReplacedSincePlanningError, openStoreNamedInPlan } from '../../cluster/context/planned-store.ts'
import {
  deleteBackup,
  findObjectLockReason,
  getBackupFolder,
  hashStoredManifestFile,
} from '../../store/backup-folder.ts'
import { listBackupFolders } from '../../store/folders.ts'
import type { ClusterNameAndId } from '../../store/read-manifest.ts'
import { readManifest } from '../../store/read-manifest.ts'
import type { Store } from '../../store/store.ts'
import { recheckReasonToKeepBackup } from './read-back.ts'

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

export const removeIncompleteBackupHandler: ActionHandler<'remove-leftover'> = {
  async probe({ backup, store: meant }, ctx) {
    const store = await openStoreNamedInPlan(ctx, meant)
    const folder = getBackupFolder(ctx.file.cluster, backup)
    for await (const _ of store.list(folder)) return 'absent'
    for await (const _ of store.unfinished(folder)) return 'absent'
    return 'in-place'
  },

  async perform({ backup, store: meant, olderThan }, ctx) {
    const store = await openStoreNamedInPlan(ctx, meant)
    const { cluster } = ctx.file
    // Ask for the manifest itself, because listings may lag behind.
    const seen = await readManifest(store, cluster.name, backup)
    if ('manifest' in seen || !seen.missing) return 'not deleted: it is a complete backup'
    const left = (await listBackupFolders(store, cluster.name)).find(one => one.backup === backup && !one.written)
    if (left === undefined) return 'gone'
    if (Date.now() - left.lastWrite.getTime() < olderThan * 1000)
      return `not deleted: something was written to it at ${left.lastWrite.toISOString()}`
    return removeBackupUnlessLocked(store, cluster, backup, left.bytes)
  },
}

/**
 * Returns a summary of what was removed, or the reason why nothing was. `bytes` is the size including unfinished
 * uploads.
 */
async function removeBackupUnlessLocked(
  store: Store,
  cluster: ClusterNameAndId,
  backup: string,
  bytes?: number,
): Promise<string> {
  const listed = await Array.fromAsync(store.list(getBackupFolder(cluster, backup)))
  const keys = listed.map(({ key }) => key)
  const kept = await findObjectLockReason(store, keys)
  if (kept !== undefined) return kept
  await deleteBackup(store, cluster, backup)
  return `${keys.length} objects, ${formatBytes(bytes ?? listed.reduce((sum, one) => sum + one.bytes, 0))}`
}
