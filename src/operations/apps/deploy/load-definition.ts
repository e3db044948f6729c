// Reads the definition of an app from a backup, a file or a package.

import { readBackupJson } from '../../../backup/read/read-backup-json.ts'
import { OperationError, usageError } from '../../../base/errors.ts'
import { readTextFile } from '../../../base/files/text-file.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import {
  type AppOrPod,
  type AppsAndGroups,
  addOwnAndInheritedDependencies,
  listAppsAndPods,
} from '../../../clients/marathon/apps-in-groups.ts'
import { DefinitionValueWithPath } from '../../../clients/marathon/definition-node.ts'
import { appDefinitionSchema, marathonGroupSchema } from '../../../clients/marathon/groups.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import type { AppDefinitionSource, CosmosPackageSource, PinnedBackupObject } from '../../../plan/actions.ts'
import { appIdSchema } from '../../../plan/values.ts'
import {
  findAppDefinitions,
  findGroupDefinitions,
  readGroupSettings,
  toDefinitionWithAbsoluteIds,
} from '../definitions.ts'
import { hashDefinitionFile, maxDefinitionFileBytes, parseDefinitionFile } from '../files.ts'
import { renderAppFromPlannedPackage } from './from-package.ts'

/**
 * Loads a definition from its source. Plans never contain definitions, because they may hold secrets.
 * @throws Error if the source was changed
 */
export async function loadDesiredApp(
  ctx: ClusterContext,
  source: AppDefinitionSource,
  kind: AppOrPod['kind'],
  id: string,
): Promise<AppOrPod> {
  if ('package' in source)
    return { kind, id, definition: await renderAppFromPlannedPackage(ctx, source, id), dependsOn: [] }
  const all =
    'file' in source ? await readAppsFromFile(source) : listAppsAndPods(await readBackedUpRootGroup(ctx, source))
  const app = all.find(held => held.kind === kind && held.id === id)
  if (app) return app
  throw new OperationError(`${describeSource(source)} has no ${kind} ${id}`)
}

export const readBackedUpRootGroup = async (ctx: ClusterContext, source: PinnedBackupObject) =>
  marathonGroupSchema.parse(await readBackupJson(ctx, source))

const describeSource = (source: Exclude<AppDefinitionSource, CosmosPackageSource>): string =>
  'file' in source ? source.file : `${source.object} of ${source.backup}`

async function readAppsFromFile({ file, sha256: wanted }: Extract<AppDefinitionSource, { file: string }>) {
  const decoded = await readTextFile(file, maxDefinitionFileBytes)
  if (hashDefinitionFile(decoded) !== wanted)
    throw new OperationError(`${file} was changed after the plan was made. Make a new plan`)
  const located = parseDefinitionFile(file, decoded)
  if ('says' in located) throw new OperationError(`${file} can't be used, line ${located.line}: ${located.says}`)
  return parseAppsAndGroups(located.value, file).apps
}

/**
 * Returns a file's apps and groups in the same form as those read from Marathon.
 * @throws DcosctlError USAGE for an id that Marathon would refuse
 */
export function parseAppsAndGroups(value: unknown, file: string): AppsAndGroups {
  const definitions = findAppDefinitions(new DefinitionValueWithPath(value))
  const groupDefinitions = findGroupDefinitions(new DefinitionValueWithPath(value))
  const wrong = [...definitions, ...groupDefinitions].find(
    ({ kind, id }) => !appIdSchema.safeParse(id).success || (id === '/' && kind !== 'group'),
  )
  const suggestion = suggest`see all mistakes:  dcosctl apps lint ${file}`
  if (wrong)
    throw usageError(
      `The id of ${wrong.kind === 'app' ? 'an' : 'a'} ${wrong.kind} in ${file} is ${JSON.stringify(wrong.top.at('id').value) ?? 'missing'}.`,
      suggestion,
    )
  const groups = groupDefinitions.map(readGroupSettings)
  const stray = groups.find(({ dependencies = [] }) => dependencies.some(id => !appIdSchema.safeParse(id).success))
  if (stray) throw usageError(`A dependency of ${stray.id} in ${file} is no id.`)
  const apps = definitions.map(definition => {
    const { data } = appDefinitionSchema.safeParse(toDefinitionWithAbsoluteIds(definition))
    if (!data) throw usageError(`${definition.id} in ${file} has a value that JSON does not know.`, suggestion)
    return { kind: definition.kind, id: definition.id, definition: data }
  })
  return { apps: addOwnAndInheritedDependencies(apps, groups), groups }
}
