// Suggests the command or flag that you meant to type.

import { type DcosctlError, usageError } from '../base/errors.ts'
import { type Suggestion, suggest } from '../base/text/suggestion.ts'

/** Returns the known word with the smallest edit distance, or undefined if none is close. A swap counts as one edit. */
export function findClosestWord(typed: string, known: readonly string[]): string | undefined {
  const most = Math.max(1, Math.floor(typed.length / 3))
  const near = known
    .filter(word => Math.abs(word.length - typed.length) <= most)
    .map(word => ({ word, changes: editDistance(typed, word) }))
    .filter(({ changes }) => changes <= most)
  return near.toSorted((a, b) => a.changes - b.changes)[0]?.word
}

/**
 * Counts the insertions, deletions, substitutions and swaps that turn one word into the other (optimal string alignment
 * distance).
 */
function editDistance(a: string, b: string): number {
  let before: readonly number[] = []
  let row: readonly number[] = Array.from({ length: b.length + 1 }, (_, index) => index)
  for (let i = 1; i <= a.length; i++) {
    const next = [i]
    for (let j = 1; j <= b.length; j++) {
      const [left = 0, above = 0, diagonal = 0] = [next[j - 1], row[j], row[j - 1]]
      const swapped = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1]
      const distance = Math.min(left + 1, above + 1, diagonal + (a[i - 1] === b[j - 1] ? 0 : 1))
      next.push(swapped ? Math.min(distance, (before[j - 2] ?? 0) + 1) : distance)
    }
    before = row
    row = next
  }
  return row[b.length] ?? 0
}

/** Creates the error for an unknown command. `ids` are oclif command ids, such as `backup:list`. */
export function unknownCommandError(typed: readonly string[], ids: readonly string[]): DcosctlError {
  const topics = ids.flatMap(id => id.split(':').map((_, index, words) => words.slice(0, index + 1).join(' ')))
  const meant = findClosestWord(typed.join(' '), [...new Set(topics)])
  return usageError(
    `There is no command "${typed.join(' ')}".`,
    ...(meant === undefined ? [] : [suggest`did you mean this?  dcosctl ${meant.split(' ')}`]),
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

/** Rewords oclif's errors about unknown or missing flags and extra arguments. Returns undefined for other errors. */
export function toMistypedInputError(error: Error, { id, flags, ids }: CommandInfo): DcosctlError | undefined {
  const help = suggest`see:  dcosctl ${id.split(':')} --help`
  const usage = (what: string, ...next: readonly Suggestion[]) => usageError(what, ...next, help)
  // Recognize the errors by their messages, because bundling renames classes.
  if ('flags' in error && Array.isArray(error.flags) && error.message.startsWith('Nonexistent flag')) {
    const unknown = error.flags.map(String)
    const known = flags.map(flag => `--${flag}`)
    const meant = unknown.flatMap(
      flag => findClosestWord(flagSynonyms.get(flag.replace(/=.*/, '')) ?? flag, known) ?? [],
    )
    const next = meant.length === 0 ? [] : [`did you mean ${meant.join(' and ')}?`]
    return usage(`Unknown flag: ${unknown.join(', ')}.`, ...next)
  }
  if ('args' in error && Array.isArray(error.args) && error.message.startsWith('Unexpected argument')) {
    const surplus = error.args.map(String)
    const hasCommands = ids.some(other => other.startsWith(`${id}:`))
    return hasCommands
      ? unknownCommandError([...id.split(':'), ...surplus], ids)
      : usage(`Unexpected argument: ${surplus.join(' ')}.`)
  }
  const missing = [...error.message.matchAll(/Missing required flag ([a-z-]+)/g)].map(([, flag]) => `--${flag}`)
  return 'oclif' in error && missing.length > 0 ? usage(`This command needs ${missing.join(' and ')}.`) : undefined
}
