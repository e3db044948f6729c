// Reads app definitions from files, from Marathon, or from a backup.

import { existsSync } from 'node:fs'
import { basename, dirname, relative, resolve } from 'node:path'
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
import { DefinitionValueWithPath } from '../../clients/marathon/definition-node.ts'
import { fetchRootGroup } from '../../clients/marathon/groups.ts'
import { fetchAppsGroupsAndSettings, type MarathonAppsGroupsAndSettings } from '../../clients/marathon/live-settings.ts'
import type { GroupSettings } from '../../clients/marathon/rules/settings.ts'
import { fetchAgentCapacities } from '../../clients/mesos/agent-offers.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { getContextForStore } from '../../cluster/context/stores.ts'
import { findMarathonLeader } from '../../cluster/discovery/marathon/marathon.ts'
import { getMesosLeaderClient } from '../../cluster/discovery/mesos/mesos-leader.ts'
import { findDefinitions, isEmptyList } from './definitions.ts'
import { parseAppsAndGroups, readBackedUpRootGroup } from './deploy/load-definition.ts'
import {
  type DefinitionFile,
  hashDefinitionFile,
  isEmptyDefinitionFile,
  lintExceptionsFileName,
  readDefinitionFiles,
} from './files.ts'
import type { LiveMarathonAndAgents } from './lint/rule.ts'

interface AppInFile extends AppOrPod {
  /** The absolute path of the file. */
  readonly file: string
  readonly sha256: string
}

export interface AppFiles extends AppsAndGroups<AppInFile> {
  readonly files: readonly DefinitionFile[]
  readonly emptyFiles: readonly string[]
  /** Files, or parts of them, that have something, but no app, pod, group or empty list. */
  readonly otherFiles: readonly string[]
}

/**
 * Reads all apps, pods and groups from the files.
 * @throws DcosctlError USAGE if there are none, or two have the same id
 */
export async function readAppFiles(definitionPaths: readonly string[]): Promise<AppFiles> {
  const appsById = new Map<string, AppInFile>()
  const groupsById = new Map<string, GroupSettings>()
  const parsedFiles = await readDefinitionFiles(definitionPaths)
  const emptyFilePaths = parsedFiles.filter(isEmptyDefinitionFile).map(({ file }) => file)
  for (const { file, text, encoding, value } of parsedFiles) {
    const appsAndGroups = parseAppsAndGroups(value, file)
    const source = { file: resolve(file), sha256: hashDefinitionFile({ text, encoding }) }
    for (const app of appsAndGroups.apps) {
      const sameIdApp = appsById.get(app.id)
      // Marathon's own responses can list an app twice, so allow identical duplicates in one file.
      if (sameIdApp && !(sameIdApp.file === source.file && isDeepStrictEqual(sameIdApp.definition, app.definition)))
        throw usageError(
          `${app.id} is defined more than once: ${sameIdApp.file}, ${source.file}.`,
          'remove one of the definitions',
        )
      appsById.set(app.id, { ...app, ...source })
    }
    for (const group of appsAndGroups.groups) groupsById.set(group.id, { ...groupsById.get(group.id), ...group })
  }
  if (appsById.size + groupsById.size === 0) throw noAppDefinitionsError(definitionPaths, emptyFilePaths)
  const appFolders = new Set([...appsById.values()].map(({ file }) => dirname(file)))
  const isHidden = (file: string) => definitionPaths.some(folder => /^(?!\.\.\/)(.*\/)?\./.test(relative(folder, file)))
  const isOfAnotherTool = (file: string) =>
    basename(file) === lintExceptionsFileName ||
    (isHidden(file) && (basename(file).startsWith('.') || !appFolders.has(dirname(resolve(file)))))
  const otherFiles = parsedFiles.flatMap(({ file, value }) =>
    emptyFilePaths.includes(file) || isOfAnotherTool(file) ? [] : listUnusedParts(value, file),
  )
  return {
    apps: [...appsById.values()],
    groups: [...groupsById.values()],
    files: parsedFiles,
    emptyFiles: emptyFilePaths,
    otherFiles,
  }
}

function listUnusedParts(value: unknown, file: string): readonly string[] {
  const isUnused = (part: unknown) =>
    findDefinitions(new DefinitionValueWithPath(part)).length === 0 && !isEmptyList(part)
  if (isUnused(value)) return [file]
  const parts: readonly unknown[] = Array.isArray(value) ? value : []
  return parts.flatMap((part, index) => (part !== null && isUnused(part) ? `part ${index + 1} of ${file}` : []))
}

/** Returns one sentence that names the files, or none if there are none. */
export const describeEmptyFiles = (emptyPaths: readonly string[]): readonly string[] =>
  emptyPaths.length === 0 ? [] : [`${formatShortList(emptyPaths)} ${emptyPaths.length === 1 ? 'is' : 'are'} empty.`]

export const noAppDefinitionsError = (givenPaths: readonly string[], emptyFilePaths: readonly string[]): DcosctlError =>
  usageError(
    [`There is no app, pod or group in ${givenPaths.join(', ')}.`, ...describeEmptyFiles(emptyFilePaths)],
    'an app needs "cmd", "args" or "container"',
    'a pod needs "containers", and a group "apps" or "groups"',
  )

export const fetchLiveMarathonState = async (ctx: ClusterContext): Promise<MarathonAppsGroupsAndSettings> =>
  fetchAppsGroupsAndSettings((await findMarathonLeader(ctx)).marathon)

export async function fetchLiveMarathonAndAgents(ctx: ClusterContext): Promise<LiveMarathonAndAgents> {
  const [marathonState, agentCapacities] = await Promise.all([
    fetchLiveMarathonState(ctx),
    getMesosLeaderClient(ctx).then(fetchAgentCapacities),
  ])
  return { ...marathonState, agents: agentCapacities }
}

export async function fetchLiveApps(ctx: ClusterContext): Promise<readonly AppOrPod[]> {
  const { marathon } = await findMarathonLeader(ctx)
  return listAppsAndPods(await fetchRootGroup(marathon))
}

export const isAppFilePath = (sourceName: string): boolean => sourceName !== 'live' && existsSync(sourceName)

/**
 * Loads definitions from `sourceName`, which is `live`, a path, or the name of a backup.
 * @throws DcosctlError
 */
export async function loadAppsFromSource(
  ctx: ClusterContext,
  sourceName: string,
  identity: string | undefined,
): Promise<AppsAndGroups | MarathonAppsGroupsAndSettings> {
  if (sourceName === 'live') return fetchLiveMarathonState(ctx)
  if (isAppFilePath(sourceName)) return readAppFiles([sourceName])
  const backupLocation = await findStoreThatHasBackup(ctx, sourceName)
  const storeContext = getContextForStore(ctx, backupLocation.store)
  const store = await storeContext.store()
  const backup = await loadBackupManifest(storeContext, backupLocation.backup)
  return flattenGroupTree(
    await readBackedUpRootGroup(ctx, pinBackupObjectByName(store.where, backup, 'marathon/groups.json', { identity })),
  )
}
