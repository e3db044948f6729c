// Reads app definitions from files, from Marathon, or from a backup.

import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { readableBackup } from '../backup/find-backup.ts'
import { pinnedNamed } from '../backup/pinned-object.ts'
import { wrongUsage } from '../base/errors.ts'
import { type AppOrPod, appsAndPodsIn } from '../marathon/apps-in-groups.ts'
import { rootGroup } from '../marathon/groups.ts'
import { sha256 } from '../store/bytes.ts'
import { leadingMarathon } from '../survey/marathon.ts'
import type { World } from '../world/world.ts'
import { appsInValue, rootOf } from './deploy/wanted.ts'
import { readDefinitionFiles } from './files.ts'

/** With the absolute path and the digest of each file. @throws DcosctlError USAGE for none, or two with the same id */
export async function readAppFiles(paths: readonly string[]) {
  const files = await readDefinitionFiles(paths)
  const held = files.flatMap(({ file, text, value }) =>
    appsInValue(value, file).map(each => ({ ...each, file: resolve(file), sha256: sha256(Buffer.from(text)) })),
  )
  if (held.length === 0) throw wrongUsage(`There is no app, pod or group in ${paths.join(', ')}.`)
  const twice = held.find(({ id }, index) => held.findIndex(other => other.id === id) !== index)
  if (!twice) return held
  const both = held.filter(({ id }) => id === twice.id).map(({ file }) => file)
  throw wrongUsage(`${twice.id} is defined more than once: ${both.join(', ')}.`, 'remove one of the definitions')
}

export async function liveApps(world: World): Promise<readonly AppOrPod[]> {
  const { marathon } = await leadingMarathon(world)
  return appsAndPodsIn(await rootGroup(marathon))
}

/** `live`, a path, or the name of a backup. @throws DcosctlError */
export async function appsFrom(world: World, name: string, identity: string | undefined): Promise<readonly AppOrPod[]> {
  if (name === 'live') return liveApps(world)
  if (existsSync(name)) return readAppFiles([name])
  const store = await world.store()
  const backup = await readableBackup(store, world.file.cluster, name)
  return appsAndPodsIn(await rootOf(world, pinnedNamed(store.where, backup, 'marathon/groups.json', { identity })))
}
