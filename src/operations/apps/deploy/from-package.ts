// Renders an app's definition from a package and its options, using Cosmos.

import { stat } from 'node:fs/promises'
import { errorMessage, OperationError, refusedError, usageError } from '../../../base/errors.ts'
import { readValidTextFile } from '../../../base/files/text-file.ts'
import { isObject } from '../../../base/same-json.ts'
import { Secret } from '../../../base/secret.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { tryParseJson } from '../../../clients/http/service.ts'
import { fetchCurrentDefinition } from '../../../clients/marathon/apps.ts'
import type { AppDefinition } from '../../../clients/marathon/groups.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { createCosmosClient, renderPackageApp } from '../../../cluster/discovery/cosmos.ts'
import { findMarathonLeader } from '../../../cluster/discovery/marathon.ts'
import type { CosmosPackageSource } from '../../../plan/actions.ts'
import { sha256Hex } from '../../../store/bytes.ts'
import { maxDefinitionFileBytes } from '../files.ts'
import { getAppLabel } from './side-by-side.ts'

/**
 * Returns the install options, which Cosmos has stored in the app since DC/OS 1.10.
 * @throws DcosctlError REFUSED
 */
function readStoredOptions(app: AppDefinition): Secret {
  const text = Buffer.from(getAppLabel(app, 'DCOS_PACKAGE_OPTIONS') ?? '', 'base64').toString()
  if (isObject(tryParseJson(text))) return new Secret(text)
  throw refusedError(
    `${app.id} has no stored options. The package's defaults would replace your settings.`,
    suggest`give the JSON file that you installed it with, or one with {} if you used none:  --options FILE`,
  )
}

/**
 * Reads package options from a JSON file.
 * @throws DcosctlError USAGE, without quoting the file's contents
 */
async function readOptionsFile(file: string): Promise<Secret> {
  const text = await readValidTextFile(file, maxDefinitionFileBytes).catch(error => {
    throw usageError(`${file} can't be read: ${errorMessage(error)}.`)
  })
  if (!(await stat(file)).isFile()) throw usageError(`${file} must be a regular file: the run reads it again.`)
  if (isObject(tryParseJson(text))) return new Secret(text)
  throw usageError(`${file} is not a JSON object.`, 'write it as for `dcos package install --options`')
}

/** Renders the app for a package version. `file` is the absolute path of options that replace the stored ones. */
export async function renderAppFromPackage(
  ctx: ClusterContext,
  app: AppDefinition,
  { name, version }: CosmosPackageSource['package'],
  file?: string,
): Promise<{ readonly definition: AppDefinition; readonly source: CosmosPackageSource; readonly options: Secret }> {
  const options = file === undefined ? readStoredOptions(app) : await readOptionsFile(file)
  const definition = await renderPackageApp(createCosmosClient(ctx), app.id, { name, version }, options)
  const source = {
    package: { name, version },
    // Hash only the package definition, not the whole app: the template is public, so the app's digest would let people
    // guess passwords.
    sha256: sha256Hex(Buffer.from(getAppLabel(definition, 'DCOS_PACKAGE_DEFINITION') ?? '')),
    options: file === undefined ? null : { file, sha256: sha256Hex(Buffer.from(options.reveal())) },
  }
  return { definition, source, options }
}

export const formatPackageNameAndVersion = ({ name, version }: CosmosPackageSource['package']): string =>
  `${name} ${version}`

/**
 * Renders the package again for the run.
 * @throws OperationError if the package or the options file changed since the plan was made
 */
export async function renderAppFromPlannedPackage(
  ctx: ClusterContext,
  planned: CosmosPackageSource,
  id: string,
): Promise<AppDefinition> {
  const app = await fetchCurrentDefinition((await findMarathonLeader(ctx)).marathon, 'app', id)
  if (!app) throw new OperationError(`${id} is not there any more`)
  const { definition, source } = await renderAppFromPackage(ctx, app, planned.package, planned.options?.file)
  const changed = 'was changed after the plan was made. Make a new plan'
  if (source.sha256 !== planned.sha256)
    throw new OperationError(`the package ${formatPackageNameAndVersion(planned.package)} ${changed}`)
  if (source.options?.sha256 !== planned.options?.sha256)
    throw new OperationError(`${planned.options?.file} ${changed}`)
  return definition
}
