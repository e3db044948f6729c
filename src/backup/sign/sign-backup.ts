// Signs a backup, if it is still the one that you confirmed.

import { Failed } from '../../base/errors.ts'
import type { Does } from '../../cluster/context/does.ts'
import { plannedStore, replacedBackup } from '../../cluster/context/planned-store.ts'
import type { World } from '../../cluster/context/world.ts'
import type { ActionOf } from '../../plan/actions.ts'
import { backupFolder } from '../../store/backup-folder.ts'
import { readManifest } from '../../store/backups.ts'
import { once } from '../../store/bytes.ts'
import { manifestBytes, manifestDigest, signatureName } from '../../store/manifest.ts'
import { signature, whoSigned } from '../../store/signed.ts'

export const signBackup: Does<'sign-backup'> = {
  async look(action, world) {
    const { store, manifest } = await stillThere(action, world)
    const signed = await whoSigned(store, world.file.cluster.name, manifest, await world.signing.trusted())
    return signed.by === 'trusted' ? 'in-place' : 'absent'
  },

  async perform(action, world) {
    const { store, manifest } = await stillThere(action, world)
    const own = await world.signing.ownOrNewKey()
    if (own.is === 'unusable') throw new Failed(`${own.path}: ${own.why}`)
    const key = backupFolder(world.file.cluster, action.backup) + signatureName
    await store.put(key, once(Buffer.from(signature(manifestBytes(manifest), own.key))))
    const signed = await whoSigned(store, world.file.cluster.name, manifest, await world.signing.trusted())
    if (signed.by !== 'trusted') throw new Failed(`${key} does not read back as it was written`)
    return `signed by ${signed.name}, ${signed.fingerprint}`
  },
}

async function stillThere({ store: meant, backup, manifest: wanted }: ActionOf<'sign-backup'>, world: World) {
  const store = await plannedStore(world, meant)
  const seen = await readManifest(store, world.file.cluster.name, backup)
  if (!('manifest' in seen)) throw new Failed(`${backup}: ${seen.problem}`)
  if (manifestDigest(seen.manifest) !== wanted) throw replacedBackup(backup)
  return { store, manifest: seen.manifest }
}
