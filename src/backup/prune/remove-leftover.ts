// Removes incomplete backups, which have no manifest.

import type { Does } from '../../cluster/context/does.ts'
import { plannedStore } from '../../cluster/context/planned-store.ts'
import { backupFolder } from '../../store/backup-folder.ts'
import { readManifest } from '../../store/backups.ts'
import { listFolders } from '../../store/folders.ts'
import { removeUnlessKept } from './remove-unless-kept.ts'

export const removeLeftover: Does<'remove-leftover'> = {
  async look({ backup, store: meant }, world) {
    const store = await plannedStore(world, meant)
    const folder = backupFolder(world.file.cluster, backup)
    for await (const _ of store.list(folder)) return 'absent'
    for await (const _ of store.unfinished(folder)) return 'absent'
    return 'in-place'
  },

  async perform({ backup, store: meant, olderThan }, world) {
    const store = await plannedStore(world, meant)
    const { cluster } = world.file
    // Ask for the manifest itself, because listings may lag behind.
    const seen = await readManifest(store, cluster.name, backup)
    if ('manifest' in seen || !seen.missing) return 'not deleted: it is a complete backup'
    const left = (await listFolders(store, cluster.name)).find(one => one.backup === backup && !one.written)
    if (left === undefined) return 'gone'
    if (Date.now() - left.lastWrite.getTime() < olderThan * 1000)
      return `not deleted: something was written to it at ${left.lastWrite.toISOString()}`
    return removeUnlessKept(store, cluster, backup, left.bytes)
  },
}
