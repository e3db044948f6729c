// Removes a backup: either one that the rules, applied again, don't keep, or one that the operator named.

import { Failed } from '../../base/errors.ts'
import type { Does } from '../../cluster/context/does.ts'
import { plannedStore, replacedBackup } from '../../cluster/context/planned-store.ts'
import type { World } from '../../cluster/context/world.ts'
import { backupFolder, deleteBackup, keptByStore, manifestFileDigest } from '../../store/backup-folder.ts'
import { readManifest } from '../../store/backups.ts'
import { gathered } from '../../store/bytes.ts'
import { whyKept } from './read-back.ts'
import { removeUnlessKept } from './remove-unless-kept.ts'

async function seeFolder({ backup, store: meant }: { readonly backup: string; readonly store: string }, world: World) {
  const store = await plannedStore(world, meant)
  for await (const _ of store.list(backupFolder(world.file.cluster, backup))) return 'absent'
  return 'in-place'
}

export const removeBackup: Does<'remove-backup'> = {
  look: seeFolder,

  async perform({ backup, rules, store: meant }, world, { say }) {
    const store = await plannedStore(world, meant)
    const { cluster } = world.file
    const seen = await readManifest(store, cluster.name, backup)
    if ('manifest' in seen) {
      if (seen.manifest.cluster.id !== cluster.id)
        throw new Failed(`${backup} is not deleted: it belongs to cluster ${seen.manifest.cluster.id}`)
      const kept = await whyKept(world, store, { backup, rules }, say)
      if (kept !== undefined) return `not deleted after all: ${kept}`
    } else if (!seen.missing) throw new Failed(`${backup} is not deleted: ${seen.problem}`)
    // If the manifest is already gone, an earlier removal, here or on another host, was left unfinished.
    return removeUnlessKept(store, cluster, backup)
  },
}

export const removeNamedBackup: Does<'remove-named-backup'> = {
  look: seeFolder,

  async perform({ store: meant, backup, manifest }, world) {
    const store = await plannedStore(world, meant)
    const { cluster } = world.file
    const seen = await manifestFileDigest(store, cluster, backup)
    // If the manifest is gone, we removed it before we were interrupted.
    if (seen !== undefined && seen !== manifest) throw replacedBackup(backup)
    const keys = (await gathered(store.list(backupFolder(cluster, backup)))).map(({ key }) => key)
    const kept = await keptByStore(store, keys)
    if (kept !== undefined) throw new Failed(`${backup} is ${kept}`)
    await deleteBackup(store, cluster, backup)
    return `${keys.length} objects`
  },
}
