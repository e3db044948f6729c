// Reads the definition of an app from a backup, a file or a package.

import { readBackupJson } from '../../../backup/read/read-backup-json.ts'
import { Failed, wrongUsage } from '../../../base/errors.ts'
import { readSmallFile } from '../../../base/files/small-file.ts'
import {
  type AppOrPod,
  type AppsAndGroups,
  appsAndPodsIn,
  withDependencies,
} from '../../../clients/marathon/apps-in-groups.ts'
import { definition, group } from '../../../clients/marathon/groups.ts'
import { LocatedValue } from '../../../clients/marathon/located-value.ts'
import { quoteIfNeeded } from '../../../clients/ssh/quote.ts'
import type { World } from '../../../cluster/context/world.ts'
import type { BackupSource, DefinitionSource, PackageSource } from '../../../plan/actions.ts'
import { appId } from '../../../plan/values.ts'
import { sha256 } from '../../../store/bytes.ts'
import { definitionsIn, groupBodiesIn, settingsOfGroup, standingAlone } from '../definitions.ts'
import { largestFile, parseDefinitions } from '../files.ts'
import { renderAsPlanned } from './from-package.ts'

/**
 * Loads a definition from its source. Plans never contain definitions, because they may hold secrets.
 * @throws Error if the source was changed
 */
export async function wantedApp(
  world: World,
  source: DefinitionSource,
  kind: AppOrPod['kind'],
  id: string,
): Promise<AppOrPod> {
  if ('package' in source) return { kind, id, definition: await renderAsPlanned(world, source, id), dependsOn: [] }
  const all = 'file' in source ? await heldInFile(source) : appsAndPodsIn(await rootOf(world, source))
  const found = all.find(held => held.kind === kind && held.id === id)
  if (found) return found
  throw new Failed(`${nameOf(source)} has no ${kind} ${id}`)
}

export const rootOf = async (world: World, source: BackupSource) => group.parse(await readBackupJson(world, source))

const nameOf = (source: Exclude<DefinitionSource, PackageSource>): string =>
  'file' in source ? source.file : `${source.object} of ${source.backup}`

async function heldInFile({ file, sha256: wanted }: Extract<DefinitionSource, { file: string }>) {
  const text = await readSmallFile(file, largestFile)
  if (sha256(Buffer.from(text)) !== wanted)
    throw new Failed(`${file} was changed after the plan was made. Make a new plan`)
  const located = parseDefinitions(file, text)
  if ('mistakes' in located) throw new Failed(`${file} is neither JSON nor YAML`)
  return contentsOfFile(located.value, file).apps
}

/**
 * Returns a file's apps and groups in the same form as those read from Marathon.
 * @throws DcosctlError USAGE for an id that Marathon would refuse
 */
export function contentsOfFile(value: unknown, file: string): AppsAndGroups {
  const [found, bodies] = [definitionsIn(new LocatedValue(value)), groupBodiesIn(new LocatedValue(value))]
  const wrong = [...found, ...bodies].find(
    ({ kind, id }) => !appId.safeParse(id).success || (id === '/' && kind !== 'group'),
  )
  const advice = `see all mistakes:  dcosctl apps lint ${quoteIfNeeded(file)}`
  if (wrong)
    throw wrongUsage(
      `The id of ${wrong.kind === 'app' ? 'an' : 'a'} ${wrong.kind} in ${file} is ${JSON.stringify(wrong.top.at('id').value) ?? 'missing'}.`,
      advice,
    )
  const groups = bodies.map(settingsOfGroup)
  const stray = groups.find(({ dependencies = [] }) => dependencies.some(id => !appId.safeParse(id).success))
  if (stray) throw wrongUsage(`A dependency of ${stray.id} in ${file} is no id.`)
  const apps = found.map(each => {
    const { data } = definition.safeParse(standingAlone(each))
    if (!data) throw wrongUsage(`${each.id} in ${file} has a value that JSON does not know.`, advice)
    return { kind: each.kind, id: each.id, definition: data }
  })
  return { apps: withDependencies(apps, groups), groups }
}
