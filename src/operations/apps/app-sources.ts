// Reads app definitions from files, from Marathon, or from a backup.

import { existsSync } from 'node:fs'
import { resolve } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { loadBackupManifest } from '../../backup/read/find-backup.ts'
import { findStoreThatHasBackup } from '../../backup/read/locate-backup.ts'
import { pinBackupObjectByName } from '../../backup/read/pinned-object.ts'
import { type DcosctlError, usageError } from '../../base/errors.ts'
import { formatShortList } from '../../base/text/format.ts'
import {
  type AppOrPod,
  type AppsAndGroups,
  flattenGroupTree,
  listAppsAndPods,
} from '../../clients/marathon/apps-in-groups.ts'
import { fetchRootGroup } from '../../clients/marathon/groups.ts'
import { fetchAppsGroupsAndSettings, type MarathonAppsGroupsAndSettings } from '../../clients/marathon/live-settings.ts'
import type { GroupSettings } from '../../clients/marathon/rules/settings.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getContextForStore } from '../../cluster/context/stores.ts'
import { findMarathonLeader } from '../../cluster/discovery/marathon.ts'
import { parseAppsAndGroups, readBackedUpRootGroup } from './deploy/load-definition.ts'
import { hashDefinitionFile, isEmptyDefinitionFile, readDefinitionFiles } from './files.ts'

interface AppInFile extends AppOrPod {
  /** The absolute path of the file. */
  readonly file: string
  readonly sha256: string
}

interface AppFiles extends AppsAndGroups<AppInFile> {
  readonly emptyFiles: readonly string[]
}

/**
 * Reads all apps, pods and groups from the files.
 * @throws DcosctlError USAGE if there are none, or two have the same id
 */
export async function readAppFiles(paths: readonly string[]): Promise<AppFiles> {
  const apps = new Map<string, AppInFile>()
  const groups = new Map<string, GroupSettings>()
  const files = await readDefinitionFiles(paths)
  const emptyFiles = files.filter(isEmptyDefinitionFile).map(({ file }) => file)
  for (const { file, text, encoding, value } of files) {
    const contents = parseAppsAndGroups(value, file)
    const source = { file: resolve(file), sha256: hashDefinitionFile({ text, encoding }) }
    for (const app of contents.apps) {
      const duplicate = apps.get(app.id)
      // Marathon's own responses can list an app twice, so allow identical duplicates in one file.
      if (duplicate && !(duplicate.file === source.file && isDeepStrictEqual(duplicate.definition, app.definition)))
        throw usageError(
          `${app.id} is defined more than once: ${duplicate.file}, ${source.file}.`,
          'remove one of the definitions',
        )
      apps.set(app.id, { ...app, ...source })
    }
    for (const group of contents.groups) groups.set(group.id, { ...groups.get(group.id), ...group })
  }
  if (apps.size + groups.size === 0) throw noAppDefinitionsError(paths, emptyFiles)
  return { apps: [...apps.values()], groups: [...groups.values()], emptyFiles }
}

/** Returns one sentence that names the files, or none if there are none. */
export const describeEmptyFiles = (files: readonly string[]): readonly string[] =>
  files.length === 0 ? [] : [`${formatShortList(files)} ${files.length === 1 ? 'is' : 'are'} empty.`]

export const noAppDefinitionsError = (paths: readonly string[], emptyFiles: readonly string[]): DcosctlError =>
  usageError(
    [`There is no app, pod or group in ${paths.join(', ')}.`, ...describeEmptyFiles(emptyFiles)],
    'an app needs "cmd", "args" or "container"',
    'a pod needs "containers", and a group "apps" or "groups"',
  )

export const fetchLiveMarathonState = async (ctx: ClusterContext): Promise<MarathonAppsGroupsAndSettings> =>
  fetchAppsGroupsAndSettings((await findMarathonLeader(ctx)).marathon)

export async function fetchLiveApps(ctx: ClusterContext): Promise<readonly AppOrPod[]> {
  const { marathon } = await findMarathonLeader(ctx)
  return listAppsAndPods(await fetchRootGroup(marathon))
}

export const isAppFilePath = (name: string): boolean => name !== 'live' && existsSync(name)

/**
 * Loads definitions from `name`, which is `live`, a path, or the name of a backup.
 * @throws DcosctlError
 */
export async function loadAppsFromSource(
  ctx: ClusterContext,
  name: string,
  identity: string | undefined,
): Promise<AppsAndGroups | MarathonAppsGroupsAndSettings> {
  if (name === 'live') return fetchLiveMarathonState(ctx)
  if (isAppFilePath(name)) return readAppFiles([name])
  const location = await findStoreThatHasBackup(ctx, name)
  const storeContext = getContextForStore(ctx, location.store)
  const store = await storeContext.store()
  const backup = await loadBackupManifest(storeContext, location.backup)
  return flattenGroupTree(
    await readBackedUpRootGroup(ctx, pinBackupObjectByName(store.where, backup, 'marathon/groups.json', { identity })),
  )
}
