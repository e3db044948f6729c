// Reads and checks the cluster file, and reports all mistakes at once.

import { constants } from 'node:fs'
import { lstat, open } from 'node:fs/promises'
import { isAbsolute, join, resolve } from 'node:path'
import { stringify } from 'yaml'
import type { z } from 'zod'
import { DcosctlError, errorMessage, hasErrorCode, nothingChanged, usageError } from '../../base/errors.ts'
import { readWithSizeLimit } from '../../base/files/small-file.ts'
import { type DecodedText, decodeText } from '../../base/files/text-file.ts'
import { setBackupsEncrypted, suggest } from '../../base/text/suggestion.ts'
import { formatValuePath, parseYamlWithLocations, type ValuePath } from '../../formats/located-text.ts'
import { withUnicodeSpaceErrors } from '../../formats/unicode-spaces.ts'
import { hasMoreYamlTokensThan } from '../../formats/yaml-limits.ts'
import { maxWaitDurationText } from './duration.ts'
import {
  type CurrentUser,
  findWhyAutoFoundConfigIsUntrusted,
  findWhyNamedConfigIsUntrusted,
  getCurrentUser,
  hasTrustedOwner,
} from './file-trust.ts'
import { findClusterFileRuleViolations, findTooManyMastersProblem } from './rules.ts'
import { type ClusterFile, clusterFileSchema, connectionStringFileSchema, ensembleFileSchema } from './schema.ts'

export interface ConfigProblem {
  readonly line: number
  readonly path: string
  readonly message: string
}

interface ValueProblem {
  readonly path: ValuePath
  readonly text: string
}

type ParseResult =
  | { readonly file: ClusterFile; readonly warnings: readonly ConfigProblem[] }
  | { readonly findings: readonly ConfigProblem[] }

/** Returns the parsed file with defaults filled in, or all of its errors. Pure. */
export function parseClusterFile(fileText: string): ParseResult {
  const sizeProblem = findConfigTooLargeProblem(fileText)
  if (sizeProblem !== undefined) return { findings: [{ line: 1, path: '', message: sizeProblem }] }
  const yamlDoc = parseYamlWithLocations(fileText)
  if ('problems' in yamlDoc) {
    const yamlProblems = yamlDoc.problems.map(syntaxError => ({ path: '', ...syntaxError }))
    return {
      findings: truncateProblemList(yamlProblems, count => ({ line: 1, path: '', message: `and ${count} more` })),
    }
  }
  if (yamlDoc.value === null) return { findings: [{ line: 1, path: '', message: 'the file is empty' }] }
  const toLocatedProblem = (valuePath: ValuePath, message: string): ConfigProblem => ({
    line: yamlDoc.lineOf(valuePath),
    path: formatValuePath(valuePath),
    message,
  })
  const masterCountProblem = findTooManyMastersProblem(yamlDoc.value)
  if (masterCountProblem !== undefined) return { findings: [toLocatedProblem(['masters'], masterCountProblem)] }
  const zodResult = chooseSchema(yamlDoc.value).safeParse(yamlDoc.value)
  const locateProblems = (valueProblems: readonly ValueProblem[]) =>
    byLine(truncateProblemList(valueProblems, andMore).map(({ path, text }) => toLocatedProblem(path, text)))
  if (!zodResult.success) {
    const mistakes = withUnicodeSpaceErrors(fileText, locateProblems(zodResult.error.issues.flatMap(issueToProblems)))
    return { findings: mistakes.map(problem => ({ path: '', ...problem })) }
  }
  const ruleViolations = findClusterFileRuleViolations(zodResult.data)
  const fatalViolations = ruleViolations.filter(({ isWarning }) => !isWarning)
  if (fatalViolations.length > 0) return { findings: locateProblems(fatalViolations) }
  const valueWarnings = [...findClampedDurations(yamlDoc.value, zodResult.data), ...findGarbledValues(yamlDoc.value)]
  return { file: zodResult.data, warnings: locateProblems([...ruleViolations, ...valueWarnings]) }
}

function chooseSchema(file: unknown) {
  if (typeof file !== 'object' || file === null) return clusterFileSchema
  if ('connect' in file) return connectionStringFileSchema
  return 'members' in file || ('kind' in file && file.kind === 'zookeeper') ? ensembleFileSchema : clusterFileSchema
}

/** Returns a warning for each duration that the schema shortened, by comparing the written and parsed values. */
function findClampedDurations(written: unknown, usedValue: unknown, path: ValuePath = []): ValueProblem[] {
  if (typeof written === 'string' && typeof usedValue === 'string')
    return written === usedValue || usedValue !== maxWaitDurationText
      ? []
      : [{ path, text: `is ${written}, which is too long: ${usedValue} is used` }]
  if (typeof written !== 'object' || written === null || typeof usedValue !== 'object' || usedValue === null) return []
  const byKey = new Map<string, unknown>(Object.entries(usedValue))
  return Object.entries(written).flatMap(([key, child]) => findClampedDurations(child, byKey.get(key), [...path, key]))
}

/** Returns a warning for each value with bytes that are not UTF-8. A refusal would stop nightly backups that work. */
function findGarbledValues(value: unknown, path: ValuePath = []): ValueProblem[] {
  if (typeof value === 'string')
    return value.includes('\uFFFD') ? [{ path, text: 'has a character that is not UTF-8, and is read as U+FFFD' }] : []
  if (typeof value !== 'object' || value === null) return []
  const childEntries = Array.isArray(value) ? [...value.entries()] : Object.entries(value)
  return childEntries.flatMap(([keyOrIndex, child]) => findGarbledValues(child, [...path, keyOrIndex]))
}

const andMore = (omittedCount: number) => ({ path: [], text: `and ${omittedCount} more` })

export interface ConfigLocation {
  readonly path: string
  /**
   * True if the file is picked up from the current folder, which anybody may own, rather than named by the operator.
   */
  readonly isFound: boolean
}

/** Returns the paths to try for the cluster file. The first that exists wins. */
export function listConfigLocations(
  configFlag: string | undefined,
  environment: NodeJS.ProcessEnv,
  cwd: string,
): readonly ConfigLocation[] {
  const givenPath = configFlag ?? environment.DCOSCTL_CONFIG
  if (givenPath) return [{ path: isAbsolute(givenPath) ? givenPath : resolve(cwd, givenPath), isFound: false }]
  // The XDG specification ignores relative paths; one would lead into the current folder.
  const { XDG_CONFIG_HOME: xdgHome, HOME: userHome } = environment
  const configHome = xdgHome?.startsWith('/') ? xdgHome : join(userHome?.startsWith('/') ? userHome : '/', '.config')
  return [
    { path: join(cwd, 'dcosctl.yaml'), isFound: true },
    { path: join(configHome, 'dcosctl', 'config.yaml'), isFound: false },
  ]
}

const sources = new WeakMap<ClusterFile, { readonly path: string; readonly text: string }>()

export const getClusterFilePath = (parsedFile: ClusterFile): string | undefined => sources.get(parsedFile)?.path

/** Returns the original text of the cluster file, including comments. */
export const getClusterFileText = (file: ClusterFile): string => sources.get(file)?.text ?? stringify(file)

/** The cluster file can be trusted, but has mistakes. */
export class InvalidClusterFileError extends DcosctlError {
  /** Private, so that no log prints it: the file's URLs may contain tokens. */
  readonly #fileText: string

  constructor(what: readonly string[], path: string, fileText: string) {
    super('USAGE', { what, state: nothingChanged, next: [`edit ${path}, then try again`] })
    this.#fileText = fileText
  }

  getFileText(): string {
    return this.#fileText
  }
}

/**
 * Loads and validates the first cluster file that exists at these locations.
 * @throws DcosctlError USAGE if the file is missing, has mistakes, or may be somebody else's
 */
export async function loadClusterFile(
  locations: readonly ConfigLocation[],
  currentUser: CurrentUser = getCurrentUser(process.env),
): Promise<{ readonly path: string; readonly file: ClusterFile; readonly warnings: readonly string[] }> {
  for (const location of locations) {
    const { path } = location
    const decodedFile = await readIfExists(location, currentUser)
    if (decodedFile === undefined) continue
    const { text, problem: encodingProblem } = decodedFile
    const parseResult = parseClusterFile(text)
    if ('file' in parseResult) {
      sources.set(parseResult.file, { path, text })
      setBackupsEncrypted(Array.isArray(parseResult.file.encryption))
      const warningMessages = parseResult.warnings.map(finding => `Warning: ${path}, ${formatProblem(finding)}.`)
      return { path, file: parseResult.file, warnings: warningMessages }
    }
    // In a file that is no text at all, the parser's findings are noise.
    const findingsToReport = encodingProblem && text.includes('\0') ? [] : parseResult.findings
    const problemLines = [...(encodingProblem ? [{ path: '', ...encodingProblem }] : []), ...findingsToReport].map(
      finding => `  ${formatProblem(finding)}`,
    )
    throw new InvalidClusterFileError(
      [`${path} has ${problemLines.length === 1 ? 'a mistake' : `${problemLines.length} mistakes`}:`, ...problemLines],
      path,
      text,
    )
  }
  throw usageError(
    `There is no cluster file: looked for ${locations.map(({ path }) => path).join(' and ')}.`,
    suggest`write one:  dcosctl init --master HOST`,
    suggest`or for ZooKeeper without DC/OS:  dcosctl init --zookeeper HOST`,
    suggest`or name it:  --config FILE`,
  )
}

const formatProblem = ({ line, path, message }: ConfigProblem): string =>
  `line ${line}: ${path ? `${path} ` : ''}${message}`

/** The size limit of a cluster file. Ten thousand agents with names and addresses take 2 MB. */
const maxBytes = 16 * 1024 * 1024

async function readIfExists({ path, isFound }: ConfigLocation, userIds: CurrentUser): Promise<DecodedText | undefined> {
  try {
    // Without O_NONBLOCK, opening somebody's named pipe would wait until they write to it.
    await using fileHandle = await open(path, isFound ? constants.O_RDONLY | constants.O_NONBLOCK : constants.O_RDONLY)
    const fileStats = await fileHandle.stat()
    const symlinkStats = isFound ? await lstat(path) : fileStats
    const whyUntrusted = isFound
      ? (findWhyAutoFoundConfigIsUntrusted(fileStats, userIds) ??
        (hasTrustedOwner(symlinkStats, userIds) ? undefined : 'it is a link made by somebody else'))
      : findWhyNamedConfigIsUntrusted(fileStats)
    if (whyUntrusted !== undefined) throw unsafeFileError(path, whyUntrusted, isFound, (fileStats.mode & 0o022) !== 0)
    return decodeText(await readWithSizeLimit(fileHandle, maxBytes))
  } catch (error) {
    if (error instanceof DcosctlError) throw error
    if (hasErrorCode(error, 'ENOENT')) return undefined
    throw usageError(`${path} can't be read: ${errorMessage(error)}.`)
  }
}

/**
 * Creates the error for a cluster file that can't be trusted. The path is quoted in the hints, because someone else may
 * have put shell code in the folder's name.
 */
const unsafeFileError = (path: string, reason: string, isInCwd: boolean, isWritableByOthers: boolean): DcosctlError =>
  usageError(
    `The cluster file ${path} is not used: ${reason}. It can name commands that dcosctl runs as you.`,
    ...(isWritableByOthers ? [suggest`read it, then keep others from writing it:  chmod go-w ${path}`] : []),
    ...(isInCwd ? [suggest`read it, then name it:  --config ${path}`, 'or go to another folder'] : []),
  )

/** Converts a zod issue to messages. A union reports errors for every variant, so only the closest match is used. */
function issueToProblems(issue: z.core.$ZodIssue): ValueProblem[] {
  if (issue.code === 'unrecognized_keys') {
    return issue.keys.map(extraKey => ({ path: [...issue.path, extraKey], text: 'is not a key that dcosctl knows' }))
  }
  if (issue.code === 'invalid_union') {
    const closestVariantIssues = issue.errors.toSorted((a, b) => deepest(b) - deepest(a))[0]
    if (closestVariantIssues && deepest(closestVariantIssues) > 0) {
      return closestVariantIssues.flatMap(inner => issueToProblems({ ...inner, path: [...issue.path, ...inner.path] }))
    }
  }
  return [
    { path: issue.path, text: issue.code === 'invalid_type' ? wrongType(issue) : rewordZodMessage(issue.message) },
  ]
}

/** Messages for values of the wrong type, worded for someone who writes YAML. */
const typeMessages: Readonly<Record<string, string>> = {
  object: 'must have keys of its own',
  record: 'must have keys of its own',
  array: 'must be a list',
  string: 'must be text; put it in quotes',
  number: 'must be a number',
  boolean: 'must be true or false',
}

function wrongType({ expected, message }: z.core.$ZodIssueInvalidType): string {
  if (message.endsWith('received undefined')) return 'is missing'
  if (message.endsWith('received null') && expected === 'string') return 'has no value; write one after the colon'
  return typeMessages[expected] ?? rewordZodMessage(message)
}

const deepest = (issues: readonly z.core.$ZodIssue[]): number => Math.max(0, ...issues.map(issue => issue.path.length))

const rewordZodMessage = (zodMessage: string): string =>
  zodMessage.replace(/^Invalid input: /, '').replace(/^Invalid /, 'is not a valid ')

const byLine = (problems: readonly ConfigProblem[]): readonly ConfigProblem[] =>
  problems.toSorted((a, b) => a.line - b.line)

/**
 * The limit on lines plus commas. Ten thousand agents with every setting make 60,000, which parse in about a second.
 */
const maxEntries = 100_000

/** Returns why the file is so large that checking it would take minutes, or undefined if it is not. */
export function findConfigTooLargeProblem(text: string): string | undefined {
  let entryCount = 0
  for (const separator of ['\n', ','])
    for (let offset = text.indexOf(separator); offset !== -1; offset = text.indexOf(separator, offset + 1)) entryCount++
  if (entryCount <= maxEntries)
    return hasMoreYamlTokensThan(text, maxTokens)
      ? `the file has more than ${maxTokens} words and brackets. That is too much for a cluster file`
      : undefined
  const sizeText = `${(text.length / 1e6).toFixed(1)} MB and ${entryCount} entries`
  return `the file has ${sizeText}. That is too much for a cluster file, which has at most ${maxEntries} entries`
}

/** The limit on YAML tokens in a cluster file. An entry has up to five. */
const maxTokens = 5 * maxEntries

/** Keeps the first problems and counts the rest, because finding the line of each one is slow. */
function truncateProblemList<T>(problems: readonly T[], makeOmittedNote: (omittedCount: number) => T): readonly T[] {
  return problems.length <= maxProblems
    ? problems
    : [...problems.slice(0, maxProblems), makeOmittedNote(problems.length - maxProblems)]
}

const maxProblems = 100
