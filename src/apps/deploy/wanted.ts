// Reads the definition of an app from a backup or a file.

import { readBackupJson } from '../../backup/read-backup-json.ts'
import { Failed, wrongUsage } from '../../base/errors.ts'
import { readSmallFile } from '../../files/small-file.ts'
import { type AppOrPod, appsAndPodsIn } from '../../marathon/apps-in-groups.ts'
import { definition, group } from '../../marathon/groups.ts'
import type { BackupSource, DefinitionSource } from '../../plan/actions.ts'
import { sha256 } from '../../store/bytes.ts'
import type { World } from '../../world/world.ts'
import { definitionsIn } from '../definitions.ts'
import { largestFile, parseDefinitions } from '../files.ts'
import { LocatedValue } from '../located-value.ts'

/**
 * Plans never contain definitions, which may hold secrets. @throws Error if the source was changed
 */
export async function wantedApp(
  world: World,
  source: DefinitionSource,
  kind: AppOrPod['kind'],
  id: string,
): Promise<AppOrPod> {
  const all = 'file' in source ? await heldInFile(source) : appsAndPodsIn(await rootOf(world, source))
  const found = all.find(held => held.kind === kind && held.id === id)
  if (found) return found
  throw new Failed(`${nameOf(source)} has no ${kind} ${id}`)
}

export const rootOf = async (world: World, source: BackupSource) => group.parse(await readBackupJson(world, source))

const nameOf = (source: DefinitionSource): string =>
  'file' in source ? source.file : `${source.object} of ${source.backup}`

async function heldInFile({ file, sha256: wanted }: Extract<DefinitionSource, { file: string }>) {
  const text = await readSmallFile(file, largestFile)
  if (sha256(Buffer.from(text)) !== wanted)
    throw new Failed(`${file} was changed after the plan was made. Make a new plan`)
  const located = parseDefinitions(file, text)
  if ('mistakes' in located) throw new Failed(`${file} is neither JSON nor YAML`)
  return appsInValue(located.value, file)
}

const a = (kind: AppOrPod['kind']): string => (kind === 'app' ? 'an app' : 'a pod')

/** In the same form as those from Marathon. @throws DcosctlError USAGE for an id that Marathon would refuse */
export const appsInValue = (value: unknown, file: string): readonly AppOrPod[] =>
  definitionsIn(new LocatedValue(value)).map(({ kind, id, top }) => {
    const { data: its } = definition.safeParse(top.value)
    if (!its) throw wrongUsage(`The id of ${a(kind)} in ${file} is ${JSON.stringify(top.at('id').value) ?? 'missing'}.`)
    const dependsOn = top.at('dependencies').items.flatMap(({ text }) => text ?? [])
    return { kind, id, definition: { ...its, id }, dependsOn }
  })
