// Removes incomplete backups, which have no manifest.

import type { ActionHandler } from '../../cluster/context/action-handler.ts'
import { openStoreNamedInPlan } from '../../cluster/context/planned-store.ts'
import { getBackupFolder } from '../../store/backup-folder.ts'
import { listBackupFolders } from '../../store/folders.ts'
import { readManifest } from '../../store/read-manifest.ts'
import { removeBackupUnlessLocked } from './remove-unless-locked.ts'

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
