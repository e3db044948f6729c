// Finds the DC/OS version that a backup was taken from.

import { decrypterFor } from '../../cluster/config/identity-file.ts'
import type { World } from '../../cluster/context/world.ts'
import type { Manifest } from '../../store/manifest.ts'
import { openObject } from '../../store/open-object.ts'
import { versionsIn } from '../../store/restorable.ts'
import { damagedAmong } from '../../store/verify-backup.ts'
import { readNodeFiles } from '../objects/node-files.ts'

/**
 * Returns the DC/OS versions in the manifest or, if it is too old to have them, in a master's files. Empty if those
 * can't be read either.
 */
export async function versionsOfBackup(
  world: World,
  manifest: Manifest,
  identity: string | undefined,
): Promise<readonly string[]> {
  const known = versionsIn(manifest)
  const object = manifest.objects.find(({ content }) => content.kind === 'node-files')
  if (known.length > 0 || !object) return known
  const isEncrypted = object.name.endsWith('.age')
  if (isEncrypted && identity === undefined) return []
  const decrypt = isEncrypted && identity !== undefined ? await decrypterFor(identity) : undefined
  const place = { store: await world.store(), cluster: world.file.cluster.name, backup: manifest.backup }
  try {
    const { version } = await readNodeFiles(openObject(place, object, decrypt))
    return version === undefined ? [] : [version]
  } catch (error) {
    // If only these files are damaged, the rest can still be restored: the version is just unknown.
    if ((await damagedAmong(place.store, place.cluster, manifest, [object])).length === 0) throw error
    return []
  }
}
