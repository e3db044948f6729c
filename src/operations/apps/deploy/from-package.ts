// Renders an app's definition from a package and its options, using Cosmos.
import { stat } from 'node:fs/promises'
import { because, Failed, refused, wrongUsage } from '../../../base/errors.ts'
import { readTypedFile } from '../../../base/files/small-file.ts'
import { isObject } from '../../../base/same-json.ts'
import { Secret } from '../../../base/secret.ts'
import { jsonOf } from '../../../clients/http/service.ts'
import { currentDefinition } from '../../../clients/marathon/apps.ts'
import type { Definition } from '../../../clients/marathon/groups.ts'
import type { World } from '../../../cluster/context/world.ts'
import { anyCosmos, renderApp } from '../../../cluster/discovery/cosmos.ts'
import { leadingMarathon } from '../../../cluster/discovery/marathon.ts'
import type { PackageSource } from '../../../plan/actions.ts'
import { sha256 } from '../../../store/bytes.ts'
import { largestFile } from '../files.ts'
import { labelOf } from './side-by-side.ts'

/**
 * Returns the install options, which Cosmos has stored in the app since DC/OS 1.10.
 * @throws DcosctlError REFUSED
 */
function storedOptions(app: Definition): Secret {
  const text = Buffer.from(labelOf(app, 'DCOS_PACKAGE_OPTIONS') ?? '', 'base64').toString()
  if (isObject(jsonOf(text))) return new Secret(text)
  throw refused(
    `${app.id} has no stored options. The package's defaults would replace your settings.`,
    'give the JSON file that you installed it with, or one with {} if you used none:  --options FILE',
  )
}

/**
 * Reads package options from a JSON file.
 * @throws DcosctlError USAGE, without quoting the file's contents
 */
async function optionsIn(file: string): Promise<Secret> {
  const text = await readTypedFile(file, largestFile).catch(error => {
    throw wrongUsage(`${file} can't be read: ${because(error)}.`)
  })
  if (!(await stat(file)).isFile()) throw wrongUsage(`${file} must be a regular file: the run reads it again.`)
  if (isObject(jsonOf(text))) return new Secret(text)
  throw wrongUsage(`${file} is not a JSON object.`, 'write it as for `dcos package install --options`')
}

/** Renders the app for a package version. `file` is the absolute path of options that replace the stored ones. */
export async function renderPackage(
  world: World,
  app: Definition,
  { name, version }: PackageSource['package'],
  file?: string,
): Promise<{ readonly definition: Definition; readonly source: PackageSource; readonly options: Secret }> {
  const options = file === undefined ? storedOptions(app) : await optionsIn(file)
  const definition = await renderApp(anyCosmos(world), app.id, { name, version }, options)
  const source = {
    package: { name, version },
    // Don't hash the whole app: the template is public, so that digest would let people guess passwords.
    sha256: sha256(Buffer.from(labelOf(definition, 'DCOS_PACKAGE_DEFINITION') ?? '')),
    options: file === undefined ? null : { file, sha256: sha256(Buffer.from(options.reveal())) },
  }
  return { definition, source, options }
}

export const sayPackage = ({ name, version }: PackageSource['package']): string => `${name} ${version}`

/**
 * Renders the package again for the run.
 * @throws Failed if the package or the options file changed since the plan was made
 */
export async function renderAsPlanned(world: World, planned: PackageSource, id: string): Promise<Definition> {
  const app = await currentDefinition((await leadingMarathon(world)).marathon, 'app', id)
  if (!app) throw new Failed(`${id} is not there any more`)
  const { definition, source } = await renderPackage(world, app, planned.package, planned.options?.file)
  const changed = 'was changed after the plan was made. Make a new plan'
  if (source.sha256 !== planned.sha256) throw new Failed(`the package ${sayPackage(planned.package)} ${changed}`)
  if (source.options?.sha256 !== planned.options?.sha256) throw new Failed(`${planned.options?.file} ${changed}`)
  return definition
}
