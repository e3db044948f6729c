// The page of commands, from their own declarations.
import type { Command, Config } from '@oclif/core'
import { formatFullList } from '../../../../src/base/text/format.ts'
import { BaseCommand } from '../../../../src/cli/base-command.ts'
import { formatClusterKindsWithFeature } from '../../../../src/cluster/config/cluster-kinds.ts'
import { code, formatPage, formatTable } from './markdown.ts'

const globalFlags = Object.keys(BaseCommand.baseFlags)
/** The page explains these once. A command's table has such a flag only if it means something else there. */
const sharedFlags = ['plan', 'out', 'expect-plan', 'confirm', 'progress']

export async function formatCommandsPage({ commands }: Config): Promise<string> {
  const sorted = commands.toSorted((a, b) => a.id.localeCompare(b.id, 'en'))
  const allFlags = sorted.flatMap(({ flags }) => Object.values(flags))
  const common = [...globalFlags, ...sharedFlags].flatMap(name => allFlags.find(flag => flag.name === name) ?? [])
  return formatPage(
    'Commands',
    'Add `--help` to a command for a longer description and examples. Every command takes the first three of these flags, and many take the others:',
    formatTable(['flag', 'meaning'], common.map(describeFlag)),
    ...(await Promise.all(sorted.map(command => formatCommand(command, common)))).flat(),
  )
}

async function formatCommand(
  command: Command.Loadable,
  common: readonly Command.Flag.Cached[],
): Promise<readonly string[]> {
  const { needs } = (await command.load()) as unknown as typeof BaseCommand
  const shared = sharedFlags.filter(name =>
    common.some(flag => flag.name === name && flag.description === command.flags[name]?.description),
  )
  const rows = [
    ...Object.values(command.args).map(({ name, required, description = '' }) => [
      code(required ? name.toUpperCase() : `[${name.toUpperCase()}]`),
      description,
    ]),
    ...Object.values(command.flags)
      .filter(({ name, hidden }) => !hidden && !globalFlags.includes(name) && !shared.includes(name))
      .map(describeFlag),
  ]
  const sentences = [
    command.summary,
    needs && `For ${formatClusterKindsWithFeature(needs)}.`,
    shared.length > 0 && `Takes ${formatFullList(shared.map(name => code(`--${name}`)))}.`,
  ]
  const blocks = [`## ${code(`dcosctl ${command.id.replaceAll(':', ' ')}`)}`, sentences.filter(Boolean).join(' ')]
  return rows.length > 0 ? [...blocks, formatTable(['argument', 'meaning'], rows)] : blocks
}

function describeFlag(flag: Command.Flag.Cached): readonly string[] {
  const meaning = `${flag.description?.replace('see below', 'see `--help`')}${flag.required ? ' (required)' : ''}`
  if (flag.type === 'boolean') return [code(`--${flag.name}`), meaning]
  const value = flag.helpValue ?? flag.options?.join('|') ?? 'VALUE'
  return [
    code(`--${flag.name} ${value}`),
    flag.default === undefined ? meaning : `${meaning} (default: ${flag.default})`,
  ]
}
