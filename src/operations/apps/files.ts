// Reads app definitions from files and folders, JSON or YAML.
import { readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { errorMessage, usageError } from '../../base/errors.ts'
import { resolvesOutsideFolder } from '../../base/files/resolves-outside.ts'
import { type DecodedText, encodeText, readTextFile, type TextEncoding } from '../../base/files/text-file.ts'
import { parseJsonWithLocations } from '../../formats/located-json.ts'
import {
  type DocumentWithSourcePositions,
  type ParsedDocument,
  type ParseProblem,
  parseYamlDocumentsWithLocations,
} from '../../formats/located-text.ts'
import { hasMoreYamlTokensThan } from '../../formats/yaml-limits.ts'
import { sha256Hex } from '../../store/bytes.ts'

/** The size limit for one app definition file, enough for all apps of a large cluster. */
export const maxDefinitionFileBytes = 64 * 1024 * 1024

export interface DefinitionFile extends DocumentWithSourcePositions {
  readonly file: string
  readonly text: string
  readonly encoding: TextEncoding
}

export interface UnparsableFile extends ParseProblem {
  readonly file: string
}

/** The name of the file, next to the definitions, that lists exceptions to the `apps lint` rules. */
export const lintExceptionsFileName = 'apps-lint.yaml'

/**
 * Reads and yields the app definition files one at a time, because a folder may have thousands.
 * @throws DcosctlError USAGE if a file can't be read
 */
export async function* iterateDefinitionFiles(
  paths: readonly string[],
): AsyncGenerator<DefinitionFile | UnparsableFile> {
  for (const fileOrFolderPath of paths) {
    for (const filePath of await listFiles(fileOrFolderPath)) {
      if (filePath !== fileOrFolderPath && (await resolvesOutsideFolder(fileOrFolderPath, filePath))) {
        yield { file: filePath, line: 1, message: 'it is a link that leads out of the folder' }
        continue
      }
      yield parseDefinitionFile(filePath, await readDefinitionText(filePath))
    }
  }
}

/**
 * Reads and parses all definition files.
 * @throws DcosctlError USAGE if a file can't be read, or is neither JSON nor YAML
 */
export async function readDefinitionFiles(paths: readonly string[]): Promise<readonly DefinitionFile[]> {
  const definitionFiles: DefinitionFile[] = []
  for await (const parsed of iterateDefinitionFiles(paths)) {
    if ('message' in parsed) throw usageError(`${parsed.file} can't be used, line ${parsed.line}: ${parsed.message}.`)
    definitionFiles.push(parsed)
  }
  return definitionFiles
}

export function parseDefinitionFile(
  filePath: string,
  { text, encoding, problem }: DecodedText,
): DefinitionFile | UnparsableFile {
  // Invalid bytes would be deployed as U+FFFD, and `lint --fix` would write that into the file.
  if (problem) return { file: filePath, ...problem }
  const parseResult = parseDefinitions(filePath, text)
  if (!('problems' in parseResult)) return { file: filePath, text, encoding, ...parseResult }
  return { file: filePath, ...(parseResult.problems[0] ?? { line: 1, message: 'its structure is not as expected' }) }
}

/**
 * True if the file has nothing but comments, empty documents and keys without values, as a failed template step leaves
 * it. An empty list is taken to be meant.
 */
export const isEmptyDefinitionFile = ({ value }: DefinitionFile): boolean =>
  Array.isArray(value) ? value.length > 0 && value.every(isBlank) : isBlank(value)

const isBlank = (value: unknown): boolean =>
  value === null ||
  value === '' ||
  (typeof value === 'object' && !Array.isArray(value) && Object.values(value).every(child => child === null))

/** Returns the digest of the file's bytes, by which a plan pins it. */
export const hashDefinitionFile = ({ text, encoding }: Pick<DecodedText, 'text' | 'encoding'>): string =>
  sha256Hex(encodeText(text, encoding))

async function listFiles(fileOrFolderPath: string): Promise<readonly string[]> {
  const pathStats = await stat(fileOrFolderPath).catch(error => {
    throw usageError(`${fileOrFolderPath} can't be read: ${errorMessage(error)}.`)
  })
  if (!pathStats.isDirectory()) return [fileOrFolderPath]
  const dirEntries = await readdir(fileOrFolderPath, { recursive: true, withFileTypes: true })
  return dirEntries
    .filter(dirEntry => dirEntry.isFile() || dirEntry.isSymbolicLink())
    .filter(({ name }) => /\.(json|ya?ml)$/i.test(name) && name !== lintExceptionsFileName)
    .map(({ parentPath, name }) => join(parentPath, name))
    .toSorted()
}

/** Reads the text of an app definition file. @throws DcosctlError USAGE if the file can't be read */
export const readDefinitionText = (path: string): Promise<DecodedText> =>
  readTextFile(path, maxDefinitionFileBytes).catch(error => {
    throw usageError(`${path} can't be read: ${errorMessage(error)}.`)
  })

// The YAML parser needs seconds and hundreds of megabytes at each of these limits.
const maxYamlChars = 2 * 1024 * 1024
const maxYamlDocuments = 100_000
const maxYamlTokens = 1_000_000

/** Returns why the text is too much for the YAML parser, or undefined if it is not. */
export function findYamlTooLargeProblem(yamlText: string): string | undefined {
  if (yamlText.length > maxYamlChars) return 'it is too long for YAML; convert it to JSON'
  if ((yamlText.match(/^(---|\.\.\.)/gm)?.length ?? 0) > maxYamlDocuments)
    return `it has more than ${maxYamlDocuments} documents; split it`
  if (hasMoreYamlTokensThan(yamlText, maxYamlTokens)) return 'it has too many values for YAML; convert it to JSON'
  return undefined
}

/** Parses JSON or YAML. Without a file extension, as with a pipe, the content decides which. */
export function parseDefinitions(file: string, text: string): ParsedDocument {
  if (/\.json$/i.test(file) || (!/\.ya?ml$/i.test(file) && /^\s*[[{]/.test(text))) return parseJsonWithLocations(text)
  const sizeIssue = findYamlTooLargeProblem(text)
  return sizeIssue === undefined
    ? parseYamlDocumentsWithLocations(text)
    : { problems: [{ line: 1, message: sizeIssue }] }
}
