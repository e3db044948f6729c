// What dcosctl suggests to type next. This is the one place that quotes such commands, adds `--config`, `--store`
// and `--age-identity` to them, and turns them into text.

import { withoutLineBreaks } from '../line-breaks.ts'
import { shellQuoteIfNeeded } from './shell-quote.ts'

/** A command for people to type, or a part of one. */
export class ShellCommand {
  /** The program and its arguments, each as it is typed: with its quotes, if it needs any. */
  readonly args: readonly string[]

  constructor(commandWords: readonly string[]) {
    this.args = commandWords
  }

  toString(): string {
    return this.args.join(' ')
  }
}

/** Words that lead to something to type: a command, a flag or a setting. */
export class CommandSuggestion {
  readonly text: string
  readonly command: ShellCommand
  /** True if it begins with abandoning the run, which can't be resumed afterwards. */
  readonly abandonsRun: boolean

  constructor(leadInText: string, command: ShellCommand, abandonsRun = false) {
    this.text = leadInText
    this.command = command
    this.abandonsRun = abandonsRun
  }

  /** The line on the screen. */
  toString(): string {
    return `${this.text}  ${addOperatorFlags(this.command)}`
  }

  /** The string in JSON output. It has no `--config`, since it may be read on another host. */
  toJSON(): string {
    return `${this.text}  ${this.command}`
  }
}

/** A string is a suggestion with nothing to type. */
export type Suggestion = string | CommandSuggestion

export const isSuggestion = (value: unknown): value is Suggestion =>
  typeof value === 'string' || value instanceof CommandSuggestion

/** A string or number is one argument, an array is several or none, and a command is inserted as it is. */
export type CommandValue = string | number | ShellCommand | readonly CommandValue[]

const formatValue = (commandValue: CommandValue): string => {
  if (commandValue instanceof ShellCommand) return String(commandValue)
  if (typeof commandValue !== 'object') return shellQuoteIfNeeded(String(commandValue))
  return commandValue
    .map(formatValue)
    .filter(argumentText => argumentText !== '')
    .join(' ')
}

/** Splits a command at the spaces outside of quotes. It quotes nothing: for values, use `shell`. */
export const splitCommand = (commandLine: string): ShellCommand =>
  new ShellCommand(commandLine.match(/(?:'[^']*'|\\.|[^ ])+/gs) ?? [])

/** Builds a command, and quotes its values: shell`dcosctl backup show ${name}`. */
export const shell = (templateLiterals: readonly string[], ...templateValues: readonly CommandValue[]): ShellCommand =>
  splitCommand(templateLiterals.map((literal, index) => literal + formatValue(templateValues[index] ?? [])).join(''))

/** Builds the flags that have a value: `{ store: 'offsite', into: undefined }` becomes `--store offsite`. */
export const toFlags = (valueByFlag: Readonly<Record<string, string | false | null | undefined>>): ShellCommand[] =>
  Object.entries(valueByFlag).flatMap(([flagName, flagValue]) => (flagValue ? shell`--${flagName} ${flagValue}` : []))

/**
 * Builds a suggestion: suggest`see why:  dcosctl backup show ${name}`. Two spaces in the template, never in a value,
 * end the words. What follows is built like `shell`.
 */
export function suggest(literals: readonly string[], ...values: readonly CommandValue[]): CommandSuggestion {
  const splitIndex = literals.findIndex(literal => literal.includes('  '))
  const [leadInEnd = '', ...commandStartParts] = literals[splitIndex]?.split('  ') ?? []
  const leadInParts = literals.slice(0, splitIndex).map((literal, index) => `${literal}${values[index]}`)
  const command = shell([commandStartParts.join(' '), ...literals.slice(splitIndex + 1)], ...values.slice(splitIndex))
  return new CommandSuggestion(leadInParts.join('') + leadInEnd, command)
}

/** A suggestion as journals, plans and manifests store it. */
export interface SuggestionValue {
  readonly text: string
  readonly args?: readonly string[]
  readonly abandonsRun?: true
}

export const toSuggestionValue = (suggestion: Suggestion): { text: string; args?: string[]; abandonsRun?: true } =>
  typeof suggestion === 'string'
    ? { text: suggestion }
    : {
        text: suggestion.text,
        args: [...suggestion.command.args],
        ...(suggestion.abandonsRun && { abandonsRun: true }),
      }

export const fromSuggestionValue = ({ text, args, abandonsRun }: SuggestionValue): Suggestion =>
  args ? new CommandSuggestion(text, new ShellCommand(args), abandonsRun) : text

/** Returns the text without the operator's flags. Nothing parses it again. */
export const toStoredSuggestion = (suggestion: Suggestion): string =>
  typeof suggestion === 'string' ? suggestion : suggestion.toJSON()

export const uniqueSuggestions = (suggestions: readonly Suggestion[]): Suggestion[] => [
  ...new Map(suggestions.map(suggestion => [toStoredSuggestion(suggestion), suggestion])).values(),
]

/** Puts words such as "then " or "or " in front of a suggestion. */
export const prefixSuggestion = (prefixWords: string, suggestion: Suggestion): Suggestion =>
  typeof suggestion === 'string'
    ? prefixWords + suggestion
    : new CommandSuggestion(prefixWords + suggestion.text, suggestion.command, suggestion.abandonsRun)

/** Replaces line breaks, so that a name from outside can't fake a suggestion of ours. */
export const toSingleLineSuggestion = (suggestion: Suggestion): Suggestion =>
  typeof suggestion === 'string'
    ? withoutLineBreaks(suggestion)
    : new CommandSuggestion(
        withoutLineBreaks(suggestion.text),
        new ShellCommand(suggestion.command.args.map(withoutLineBreaks)),
        suggestion.abandonsRun,
      )

const abandonPrefix = 'abandon this run if it is paused, then '

export const afterAbandoningRun = (suggestion: Suggestion): Suggestion =>
  typeof suggestion === 'string'
    ? abandonPrefix + suggestion
    : new CommandSuggestion(abandonPrefix + suggestion.text, suggestion.command, true)

export const suggestAbandoningRun = (leadInText: string): Suggestion =>
  new CommandSuggestion(leadInText, shell`dcosctl run abandon --reason '…'`, true)

export const abandonsRun = (suggestion: Suggestion | undefined): boolean =>
  typeof suggestion === 'object' && suggestion.abandonsRun

export const getSuggestedArgs = (suggestion: Suggestion | undefined): readonly string[] =>
  typeof suggestion === 'object' ? suggestion.command.args : []

/** Returns true if the suggestion is to run exactly one of these commands. */
export const suggestsCommand = (suggestion: Suggestion | undefined, ...candidates: readonly ShellCommand[]): boolean =>
  candidates.some(candidate => String(candidate) === getSuggestedArgs(suggestion).join(' '))

export const changeSuggestedCommand = (
  suggestion: Suggestion,
  change: (args: readonly string[]) => readonly string[],
): Suggestion =>
  typeof suggestion === 'string'
    ? suggestion
    : new CommandSuggestion(suggestion.text, new ShellCommand(change(suggestion.command.args)), suggestion.abandonsRun)

const shellOperators: readonly string[] = ['&&', '||', ';', '|']

/** Changes the arguments of each dcosctl in a command, as far as they are its own: up to `--` or an operator. */
function changeDcosctlArgs(
  args: readonly string[],
  change: (ownArgs: readonly string[]) => readonly string[],
): string[] {
  const start = args.findIndex((arg, index) => arg === 'dcosctl' && (index === 0 || args[index - 1] === '&&')) + 1
  if (start === 0) return [...args]
  const stopIndex = args.findIndex((arg, index) => index >= start && (arg === '--' || shellOperators.includes(arg)))
  const end = stopIndex === -1 ? args.length : stopIndex
  return [...args.slice(0, start), ...change(args.slice(start, end)), ...changeDcosctlArgs(args.slice(end), change)]
}

let configPath: string | undefined
let storeName: string | undefined
let ageKey: OperatorAgeKey = {}
let areBackupsEncrypted = false

/** The files that the operator has named as the age key. */
interface OperatorAgeKey {
  readonly ofFlag?: string | undefined
  readonly ofEnvironment?: string | undefined
}

/** Repeats the operator's `--config` in suggested commands. Without it they would fail, or act on another cluster. */
export function setSuggestedConfig(clusterFilePath: string | undefined): void {
  configPath = clusterFilePath
}

/** Repeats the operator's age key in the suggested commands that open a backup. */
export function setSuggestedAgeKey(operatorKey: OperatorAgeKey): void {
  ageKey = operatorKey
}

/** If backups are encrypted and the operator has named no key, those commands get a placeholder for it. */
export function setBackupsEncrypted(areEncrypted: boolean): void {
  areBackupsEncrypted = areEncrypted
}

/** Adds `--store` to the suggestions that `work` turns into text. Only one such work may run at a time. */
export async function whileSuggestingStore<T>(chosenStore: string | undefined, work: () => T | Promise<T>): Promise<T> {
  storeName = chosenStore
  try {
    return await work()
  } finally {
    storeName = undefined
  }
}

export function addOperatorFlags({ args }: ShellCommand): ShellCommand {
  return new ShellCommand(changeDcosctlArgs(args, ownArgs => withConfig(withAgeKey(withStore(ownArgs, storeName)))))
}

const ageKeyPlaceholder = 'FILE'

function withAgeKey(args: readonly string[]): readonly string[] {
  if (!opensBackup(args)) return args

  // Advice that knows its backup to be encrypted has the flag already.
  const flagIndex = args.indexOf('--age-identity')
  const hasFlag = flagIndex !== -1
  if (hasFlag && args[flagIndex + 1] !== ageKeyPlaceholder) return args

  const { ofEnvironment, ofFlag = ofEnvironment } = ageKey
  if (!hasFlag && !areBackupsEncrypted && ofFlag === undefined) return args

  // `init` does not read the variable.
  const isInEnvironment = ofFlag !== undefined && ofFlag === ofEnvironment && args[0] !== 'init'
  const flag = isInEnvironment ? [] : shell`--age-identity ${ofFlag ?? ageKeyPlaceholder}`.args
  return hasFlag ? args.toSpliced(flagIndex, 2, ...flag) : [...args, ...flag]
}

/** Returns true for the arguments of a command that is refused without the key of an encrypted backup. */
function opensBackup(args: readonly string[]): boolean {
  const hasAny = (...flags: readonly string[]): boolean => flags.some(flag => args.includes(flag))
  const [command, subcommand, source = ''] = args
  if (hasAny('--help')) return false

  if (command === 'recover') return true
  if (command === 'init') return hasAny('--from')
  // Without `--only` it runs a saved plan, which names its key.
  if (command === 'restore') return hasAny('--only') && !hasAny('--undelete', '--node')
  if (command === 'inspect')
    return subcommand === 'zookeeper' && /^(latest$|\d{4}-\d\d-\d\dT\d{6}Z-[\w-]+$)/.test(source)
  if (command !== 'backup') return false
  if (subcommand === 'verify') return hasAny('--open', '--drill', '--drill-on')
  return subcommand === 'diff' || subcommand === 'extract'
}

function withConfig(args: readonly string[]): readonly string[] {
  // For `init`, the flag names the file to write.
  if (!configPath || args[0] === 'init' || args.includes('--config') || args.includes('--help')) return args
  return [...args, ...shell`--config ${configPath}`.args]
}

/** The commands that read one store, which `--store` chooses. */
export const commandsOnOneStore: readonly (readonly string[])[] = [
  ['restore'],
  ['recover'],
  ...['list', 'show', 'verify', 'prune', 'remove', 'sign', 'diff', 'extract'].map(name => ['backup', name]),
]

function withStore(args: readonly string[], storeFlagValue: string | undefined): readonly string[] {
  const storeCommandWords = commandsOnOneStore.find(prefix => prefix.every((word, index) => args[index] === word))
  if (storeFlagValue === undefined || !storeCommandWords || args.includes('--store')) return args
  return args.toSpliced(storeCommandWords.length, 0, ...shell`--store ${storeFlagValue}`.args)
}

/** Adds `--store`, so that advice about a copy can't act on the main store, where the same backup may be good. */
export const addStoreFlag = (storeFlagValue: string | undefined, suggestion: Suggestion): Suggestion =>
  changeSuggestedCommand(suggestion, args => changeDcosctlArgs(args, ownArgs => withStore(ownArgs, storeFlagValue)))
