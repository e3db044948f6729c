// Reads app definitions from files, from Marathon, or from a backup.

import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { readableBackup } from '../../backup/read/find-backup.ts'
import { locateBackup } from '../../backup/read/locate-backup.ts'
import { pinnedNamed } from '../../backup/read/pinned-object.ts'
import { type DcosctlError, wrongUsage } from '../../base/errors.ts'
import { type AppOrPod, type AppsAndGroups, appsAndPodsIn, contentsOf } from '../../clients/marathon/apps-in-groups.ts'
import { rootGroup } from '../../clients/marathon/groups.ts'
import { type LiveMarathon, readLiveMarathon } from '../../clients/marathon/live-settings.ts'
import type { GroupSettings } from '../../clients/marathon/rules/settings.ts'
import { inStore } from '../../cluster/context/stores.ts'
import type { World } from '../../cluster/context/world.ts'
import { leadingMarathon } from '../../cluster/discovery/marathon.ts'
import { sha256 } from '../../store/bytes.ts'
import { contentsOfFile, rootOf } from './deploy/wanted.ts'
import { readDefinitionFiles } from './files.ts'

interface AppInFile extends AppOrPod {
  /** The absolute path of the file. */
  readonly file: string
  readonly sha256: string
}

/**
 * Reads all apps, pods and groups from the files.
 * @throws DcosctlError USAGE if there are none, or two have the same id
 */
export async function readAppFiles(paths: readonly string[]): Promise<AppsAndGroups<AppInFile>> {
  const [apps, groups] = [new Map<string, AppInFile>(), new Map<string, GroupSettings>()]
  for (const { file, text, value } of await readDefinitionFiles(paths)) {
    const contents = contentsOfFile(value, file)
    const source = { file: resolve(file), sha256: sha256(Buffer.from(text)) }
    for (const app of contents.apps) {
      const other = apps.get(app.id)
      // Marathon's own responses can list an app twice, so allow identical duplicates in one file.
      if (other && !(other.file === source.file && isDeepStrictEqual(other.definition, app.definition)))
        throw wrongUsage(
          `${app.id} is defined more than once: ${other.file}, ${source.file}.`,
          'remove one of the definitions',
        )
      apps.set(app.id, { ...app, ...source })
    }
    for (const group of contents.groups) groups.set(group.id, { ...groups.get(group.id), ...group })
  }
  if (apps.size + groups.size === 0) throw noDefinitions(paths)
  return { apps: [...apps.values()], groups: [...groups.values()] }
}

export const noDefinitions = (paths: readonly string[]): DcosctlError =>
  wrongUsage(
    `There is no app, pod or group in ${paths.join(', ')}.`,
    'an app needs "cmd", "args" or "container"',
    'a pod needs "containers", and a group "apps" or "groups"',
  )

export const liveMarathon = async (world: World): Promise<LiveMarathon> =>
  readLiveMarathon((await leadingMarathon(world)).marathon)

export async function liveApps(world: World): Promise<readonly AppOrPod[]> {
  const { marathon } = await leadingMarathon(world)
  return appsAndPodsIn(await rootGroup(marathon))
}

export const isPathOfApps = (name: string): boolean => name !== 'live' && existsSync(name)

/**
 * Loads definitions from `name`, which is `live`, a path, or the name of a backup.
 * @throws DcosctlError
 */
export async function appsFrom(
  world: World,
  name: string,
  identity: string | undefined,
): Promise<AppsAndGroups | LiveMarathon> {
  if (name === 'live') return liveMarathon(world)
  if (isPathOfApps(name)) return readAppFiles([name])
  const found = await locateBackup(world, name)
  const there = inStore(world, found.store)
  const [store, backup] = [await there.store(), await readableBackup(there, found.backup)]
  return contentsOf(await rootOf(world, pinnedNamed(store.where, backup, 'marathon/groups.json', { identity })))
}
