// Reads the definition of an app from a backup, a file or a package.

import { stat } from 'node:fs/promises'
import { readBackupJson } from '../../../backup/read/read-backup-json.ts'
import { errorMessage, OperationError, refusedError, usageError } from '../../../base/errors.ts'
import { readTextFile, readValidTextFile } from '../../../base/files/text-file.ts'
import { isObject } from '../../../base/same-json.ts'
import { Secret } from '../../../base/secret.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { tryParseJson } from '../../../clients/http/service.ts'
import { fetchCurrentDefinition } from '../../../clients/marathon/apps.ts'
import {
  type AppOrPod,
  type AppsAndGroups,
  addOwnAndInheritedDependencies,
  listAppsAndPods,
} from '../../../clients/marathon/apps-in-groups.ts'
import { DefinitionValueWithPath } from '../../../clients/marathon/definition-node.ts'
import { type AppDefinition, appDefinitionSchema, marathonGroupSchema } from '../../../clients/marathon/groups.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { createCosmosClient, renderPackageApp } from '../../../cluster/discovery/components/cosmos.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon/marathon.ts'
import type { AppDefinitionSource, CosmosPackageSource } from '../../../plan/actions/app.ts'
import type { PinnedBackupObject } from '../../../plan/actions/backup.ts'
import { appIdSchema } from '../../../plan/values.ts'
import { sha256Hex } from '../../../store/bytes.ts'
import {
  findAppDefinitions,
  findGroupDefinitions,
  readGroupSettings,
  toDefinitionWithAbsoluteIds,
} from '../definitions.ts'
import { hashDefinitionFile, maxDefinitionFileBytes, parseDefinitionFile } from '../files.ts'
import { getAppLabel } from './side-by-side.ts'

/**
 * Loads a definition from its source. Plans never contain definitions, because they may hold secrets.
 * @throws Error if the source was changed
 */
export async function loadDesiredApp(
  ctx: ClusterContext,
  source: AppDefinitionSource,
  kind: AppOrPod['kind'],
  appId: string,
): Promise<AppOrPod> {
  if ('package' in source)
    return { kind, id: appId, definition: await renderAppFromPlannedPackage(ctx, source, appId), dependsOn: [] }
  const appsInSource =
    'file' in source ? await readAppsFromFile(source) : listAppsAndPods(await readBackedUpRootGroup(ctx, source))
  const desiredApp = appsInSource.find(sourceApp => sourceApp.kind === kind && sourceApp.id === appId)
  if (desiredApp) return desiredApp
  throw new OperationError(`${describeSource(source)} has no ${kind} ${appId}`)
}

export const readBackedUpRootGroup = async (ctx: ClusterContext, backupObject: PinnedBackupObject) =>
  marathonGroupSchema.parse(await readBackupJson(ctx, backupObject))

const describeSource = (definitionSource: Exclude<AppDefinitionSource, CosmosPackageSource>): string =>
  'file' in definitionSource ? definitionSource.file : `${definitionSource.object} of ${definitionSource.backup}`

async function readAppsFromFile({ file, sha256: plannedSha256 }: Extract<AppDefinitionSource, { file: string }>) {
  const decodedText = await readTextFile(file, maxDefinitionFileBytes)
  if (hashDefinitionFile(decodedText) !== plannedSha256)
    throw new OperationError(`${file} was changed after the plan was made. Make a new plan`)
  const document = parseDefinitionFile(file, decodedText)
  if ('message' in document)
    throw new OperationError(`${file} can't be used, line ${document.line}: ${document.message}`)
  return parseAppsAndGroups(document.value, file).apps
}

/**
 * Returns a file's apps and groups in the same form as those read from Marathon.
 * @throws DcosctlError USAGE for an id that Marathon would refuse
 */
export function parseAppsAndGroups(parsedDocument: unknown, filePath: string): AppsAndGroups {
  const appDefinitions = findAppDefinitions(new DefinitionValueWithPath(parsedDocument))
  const groupDefinitions = findGroupDefinitions(new DefinitionValueWithPath(parsedDocument))
  const badIdDefinition = [...appDefinitions, ...groupDefinitions].find(
    ({ kind, id }) => !appIdSchema.safeParse(id).success || (id === '/' && kind !== 'group'),
  )
  const lintSuggestion = suggest`see all mistakes:  dcosctl apps lint ${filePath}`
  if (badIdDefinition)
    throw usageError(
      `The id of ${badIdDefinition.kind === 'app' ? 'an' : 'a'} ${badIdDefinition.kind} in ${filePath} is ${JSON.stringify(badIdDefinition.top.at('id').value) ?? 'missing'}.`,
      lintSuggestion,
    )
  const groups = groupDefinitions.map(readGroupSettings)
  const badGroup = groups.find(({ dependencies = [] }) => dependencies.some(id => !appIdSchema.safeParse(id).success))
  if (badGroup) throw usageError(`A dependency of ${badGroup.id} in ${filePath} is no id.`)
  const appsAndPods = appDefinitions.map(definition => {
    const { data } = appDefinitionSchema.safeParse(toDefinitionWithAbsoluteIds(definition))
    if (!data) throw usageError(`${definition.id} in ${filePath} has a value that JSON does not know.`, lintSuggestion)
    return { kind: definition.kind, id: definition.id, definition: data }
  })
  return { apps: addOwnAndInheritedDependencies(appsAndPods, groups), groups }
}

/**
 * Returns the install options, which Cosmos has stored in the app since DC/OS 1.10.
 * @throws DcosctlError REFUSED
 */
function readStoredOptions(appDefinition: AppDefinition): Secret {
  const optionsJson = Buffer.from(getAppLabel(appDefinition, 'DCOS_PACKAGE_OPTIONS') ?? '', 'base64').toString()
  if (isObject(tryParseJson(optionsJson))) return new Secret(optionsJson)
  throw refusedError(
    `${appDefinition.id} has no stored options. The package's defaults would replace your settings.`,
    suggest`give the JSON file that you installed it with, or one with {} if you used none:  --options FILE`,
  )
}

/**
 * Reads package options from a JSON file.
 * @throws DcosctlError USAGE, without quoting the file's contents
 */
async function readOptionsFile(filePath: string): Promise<Secret> {
  const optionsText = await readValidTextFile(filePath, maxDefinitionFileBytes).catch(error => {
    throw usageError(`${filePath} can't be read: ${errorMessage(error)}.`)
  })
  if (!(await stat(filePath)).isFile()) throw usageError(`${filePath} must be a regular file: the run reads it again.`)
  if (isObject(tryParseJson(optionsText))) return new Secret(optionsText)
  throw usageError(`${filePath} is not a JSON object.`, 'write it as for `dcos package install --options`')
}

/** Renders the app for a package version. `optionsPath` is the absolute path of options that replace the stored ones. */
export async function renderAppFromPackage(
  ctx: ClusterContext,
  liveApp: AppDefinition,
  { name, version }: CosmosPackageSource['package'],
  optionsPath?: string,
): Promise<{ readonly definition: AppDefinition; readonly source: CosmosPackageSource; readonly options: Secret }> {
  const options = optionsPath === undefined ? readStoredOptions(liveApp) : await readOptionsFile(optionsPath)
  const definition = await renderPackageApp(createCosmosClient(ctx), liveApp.id, { name, version }, options)
  const packageSource = {
    package: { name, version },
    // Hash only the package definition, not the whole app: the template is public, so the app's digest would let people
    // guess passwords.
    sha256: sha256Hex(Buffer.from(getAppLabel(definition, 'DCOS_PACKAGE_DEFINITION') ?? '')),
    options: optionsPath === undefined ? null : { file: optionsPath, sha256: sha256Hex(Buffer.from(options.reveal())) },
  }
  return { definition, source: packageSource, options }
}

export const formatPackageNameAndVersion = ({ name, version }: CosmosPackageSource['package']): string =>
  `${name} ${version}`

/**
 * Renders the package again for the run.
 * @throws OperationError if the package or the options file changed since the plan was made
 */
async function renderAppFromPlannedPackage(
  ctx: ClusterContext,
  plannedPkg: CosmosPackageSource,
  appId: string,
): Promise<AppDefinition> {
  const liveApp = await fetchCurrentDefinition((await findMarathonLeader(ctx)).marathon, 'app', appId)
  if (!liveApp) throw new OperationError(`${appId} is not there any more`)
  const { definition, source } = await renderAppFromPackage(ctx, liveApp, plannedPkg.package, plannedPkg.options?.file)
  const stalePlanSuffix = 'was changed after the plan was made. Make a new plan'
  if (source.sha256 !== plannedPkg.sha256)
    throw new OperationError(`the package ${formatPackageNameAndVersion(plannedPkg.package)} ${stalePlanSuffix}`)
  if (source.options?.sha256 !== plannedPkg.options?.sha256)
    throw new OperationError(`${plannedPkg.options?.file} ${stalePlanSuffix}`)
  return definition
}
