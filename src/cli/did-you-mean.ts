// Suggests the command or flag that you meant to type.

import { type DcosctlError, usageError } from '../base/errors.ts'
import { findClosestWord } from '../base/text/closest-word.ts'
import { type Suggestion, suggest } from '../base/text/suggestion.ts'

/** Creates the error for an unknown command. `commandIds` are oclif command ids, such as `backup:list`. */
export function unknownCommandError(typedWords: readonly string[], commandIds: readonly string[]): DcosctlError {
  const known = commandIds.flatMap(id => id.split(':').map((_, index, parts) => parts.slice(0, index + 1).join(' ')))
  const closestCommand = findClosestWord(typedWords.join(' '), [...new Set(known)])
  return usageError(
    `There is no command "${typedWords.join(' ')}".`,
    ...(closestCommand === undefined ? [] : [suggest`did you mean this?  dcosctl ${closestCommand.split(' ')}`]),
    suggest`see all commands:  dcosctl --help`,
  )
}

/** Maps flags that other tools use to our equivalents. */
const flagSynonyms: ReadonlyMap<string, string> = new Map([
  ['--dry-run', '--plan'],
  ['--dryrun', '--plan'],
  ['--yes', '--confirm'],
  ['-y', '--confirm'],
])

interface CommandInfo {
  /** The id of the command that oclif matched, such as `backup`. */
  readonly id: string
  readonly flags: readonly string[]
  readonly ids: readonly string[]
}

/** Rewords oclif's errors about unknown or missing flags and arguments. Returns undefined for other errors. */
export function toMistypedInputError(error: Error, { id, flags, ids }: CommandInfo): DcosctlError | undefined {
  const seeHelp = suggest`see:  dcosctl ${id.split(':')} --help`
  const usage = (problem: string, ...suggestions: readonly Suggestion[]) => usageError(problem, ...suggestions, seeHelp)
  // Recognize the errors by their messages, because bundling renames classes.
  if ('flags' in error && Array.isArray(error.flags) && error.message.startsWith('Nonexistent flag')) {
    const unknownFlags = error.flags.map(String)
    const knownFlags = flags.map(knownName => `--${knownName}`)
    const typedNames = unknownFlags.map(unknownFlag => unknownFlag.replace(/=.*/, ''))
    const closestFlags = typedNames.flatMap(name => findClosestWord(flagSynonyms.get(name) ?? name, knownFlags) ?? [])
    const didYouMeanSuggestions = closestFlags.length === 0 ? [] : [`did you mean ${closestFlags.join(' and ')}?`]
    return usage(`Unknown flag: ${unknownFlags.join(', ')}.`, ...didYouMeanSuggestions)
  }
  if ('args' in error && Array.isArray(error.args) && error.message.startsWith('Unexpected argument')) {
    const extraArgs = error.args.map(String)
    const hasSubcommands = ids.some(candidateId => candidateId.startsWith(`${id}:`))
    return hasSubcommands
      ? unknownCommandError([...id.split(':'), ...extraArgs], ids)
      : usage(`Unexpected argument: ${extraArgs.join(' ')}.`)
  }
  if ('args' in error && Array.isArray(error.args) && /^Missing \d+ required arg/.test(error.message))
    return usage(`This command needs ${error.args.map(({ name }) => String(name).toUpperCase()).join(' and ')}.`)
  const missing = [...error.message.matchAll(/Missing required flag ([a-z-]+)/g)].map(([, required]) => `--${required}`)
  return 'oclif' in error && missing.length > 0 ? usage(`This command needs ${missing.join(' and ')}.`) : undefined
}
