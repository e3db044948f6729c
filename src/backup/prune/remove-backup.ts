// Removes a backup: one that the rules, applied again, don't keep, one that the operator named, or an incomplete one.

import { OperationError } from '../../base/errors.ts'
import { formatBytes } from '../../base/text/format.ts'
import type { ActionHandler, ClusterContext } from '../../cluster/context/cluster-context.ts'
import { backupReplacedSincePlanningError, openStoreNamedInPlan } from '../../cluster/context/planned-store.ts'
import {
  deleteBackup,
  findObjectLockReason,
  getBackupFolder,
  hashStoredManifestFile,
  hasRemains,
} from '../../store/backup-folder.ts'
import { listBackupFolders } from '../../store/folders.ts'
import { type ClusterNameAndId, readManifest } from '../../store/read-manifest.ts'
import type { Store } from '../../store/store.ts'
import { refuseIfImpactHasGrown } from './plan-remove.ts'
import { recheckReasonToKeepBackup } from './read-back.ts'

async function probeBackupFolder(
  { backup, store: storeLocation }: { readonly backup: string; readonly store: string },
  ctx: ClusterContext,
) {
  const store = await openStoreNamedInPlan(ctx, storeLocation)
  for await (const _ of store.list(getBackupFolder(ctx.file.cluster, backup))) return 'absent'
  return 'in-place'
}

export const removeBackupHandler: ActionHandler<'remove-backup'> = {
  probe: probeBackupFolder,

  async perform({ backup, rules, store: storeLocation }, ctx, { log }) {
    const store = await openStoreNamedInPlan(ctx, storeLocation)
    const { cluster } = ctx.file
    const manifestRead = await readManifest(store, cluster.name, backup)
    if ('manifest' in manifestRead) {
      if (manifestRead.manifest.cluster.id !== cluster.id)
        throw new OperationError(`${backup} is not deleted: it belongs to cluster ${manifestRead.manifest.cluster.id}`)
      const reasonToKeep = await recheckReasonToKeepBackup(ctx, store, { backup, rules }, log)
      if (reasonToKeep !== undefined) return `not deleted after all: ${reasonToKeep}`
    } else if (!manifestRead.missing) throw new OperationError(`${backup} is not deleted: ${manifestRead.problem}`)
    // If the manifest is already gone, an earlier removal, here or on another host, was left unfinished.
    const removal = await removeBackupUnlessLocked(store, cluster, backup)
    return removal.kind === 'locked' ? removal.reason : `${removal.objects} objects, ${formatBytes(removal.bytes)}`
  },
}

export const removeNamedBackupHandler: ActionHandler<'remove-named-backup'> = {
  probe: probeBackupFolder,

  async perform({ store: storeLocation, backup, manifest: plannedHash, impact }, ctx) {
    const store = await openStoreNamedInPlan(ctx, storeLocation)
    const { cluster } = ctx.file
    const manifestHash = await hashStoredManifestFile(store, cluster, backup)
    // If the manifest is gone, we removed it before we were interrupted.
    if (manifestHash !== undefined && manifestHash !== plannedHash) throw backupReplacedSincePlanningError(backup)
    if (manifestHash !== undefined && impact !== undefined) await refuseIfImpactHasGrown(ctx, backup, impact)
    const removalResult = await removeBackupUnlessLocked(store, cluster, backup)
    if (removalResult.kind === 'locked') throw new OperationError(`${backup} is ${removalResult.reason}`)
    return `${removalResult.objects} objects`
  },
}

export const removeLeftoverHandler: ActionHandler<'remove-leftover'> = {
  async probe({ backup, store: storeLocation }, ctx) {
    const store = await openStoreNamedInPlan(ctx, storeLocation)
    return (await hasRemains(store, getBackupFolder(ctx.file.cluster, backup))) ? 'absent' : 'in-place'
  },

  async perform({ backup, store: storeLocation, olderThan: minAgeSeconds }, ctx) {
    const store = await openStoreNamedInPlan(ctx, storeLocation)
    const { cluster } = ctx.file
    // Ask for the manifest itself, because listings may lag behind.
    const manifestResult = await readManifest(store, cluster.name, backup)
    if ('manifest' in manifestResult || !manifestResult.missing) return 'not deleted: it is a complete backup'
    const leftover = (await listBackupFolders(store, cluster.name)).find(
      listedBackupFolder => listedBackupFolder.backup === backup && !listedBackupFolder.written,
    )
    if (leftover === undefined) return 'gone'
    if (leftover.hasLostManifest) return 'not deleted: it has lost its manifest'
    if (Date.now() - leftover.lastWrite.getTime() < minAgeSeconds * 1000)
      return `not deleted: something was written to it at ${leftover.lastWrite.toISOString()}`
    const removal = await removeBackupUnlessLocked(store, cluster, backup)
    // The folder's size includes unfinished uploads.
    return removal.kind === 'locked' ? removal.reason : `${removal.objects} objects, ${formatBytes(leftover.bytes)}`
  },
}

type Removal =
  | { readonly kind: 'removed'; readonly objects: number; readonly bytes: number }
  | { readonly kind: 'locked'; readonly reason: string }

/** Removes the folder of a backup, unless the store itself protects it from deletion. */
async function removeBackupUnlessLocked(store: Store, cluster: ClusterNameAndId, backupName: string): Promise<Removal> {
  const objects = await Array.fromAsync(store.list(getBackupFolder(cluster, backupName)))
  const objectKeys = objects.map(({ key }) => key)
  const lockReason = await findObjectLockReason(store, objectKeys)
  if (lockReason !== undefined) return { kind: 'locked', reason: lockReason }
  await deleteBackup(store, cluster, backupName)
  return { kind: 'removed', objects: objectKeys.length, bytes: objects.reduce((sum, { bytes }) => sum + bytes, 0) }
}
