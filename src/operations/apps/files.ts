// Reads app definitions from files and folders, JSON or YAML.
import { readdir, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { errorMessage, usageError } from '../../base/errors.ts'
import { resolvesOutsideFolder } from '../../base/files/resolves-outside.ts'
import { readSmallFile } from '../../base/files/small-file.ts'
import { parseJsonWithLocations } from '../../formats/located-json.ts'
import {
  type DocumentWithSourcePositions,
  type ParseProblem,
  parseYamlDocumentsWithLocations,
} from '../../formats/located-text.ts'

/** The size limit for one app definition file, enough for all apps of a large cluster. */
export const maxDefinitionFileBytes = 64 * 1024 * 1024

/** The length limit for a YAML file. Parsing more than this takes minutes. */
const maxYamlChars = 2 * 1024 * 1024

export interface DefinitionFile extends DocumentWithSourcePositions {
  readonly file: string
  readonly text: string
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
  for (const path of paths) {
    for (const file of await listFiles(path)) {
      if (file !== path && (await resolvesOutsideFolder(path, file))) {
        yield { file, line: 1, says: 'it is a link that leads out of the folder' }
        continue
      }
      const text = await readDefinitionText(file)
      const located = parseDefinitions(file, text)
      if (!('mistakes' in located)) yield { file, text, ...located }
      else yield { file, ...(located.mistakes[0] ?? { line: 1, says: 'its structure is not as expected' }) }
    }
  }
}

/**
 * Reads and parses all definition files.
 * @throws DcosctlError USAGE if a file can't be read, or is neither JSON nor YAML
 */
export async function readDefinitionFiles(paths: readonly string[]): Promise<readonly DefinitionFile[]> {
  const files: DefinitionFile[] = []
  for await (const file of iterateDefinitionFiles(paths)) {
    if ('says' in file) throw usageError(`${file.file} can't be used, line ${file.line}: ${file.says}.`)
    files.push(file)
  }
  return files
}

/** Parses JSON or YAML. Without a file extension, as with a pipe, the content decides which. */
export function parseDefinitions(file: string, text: string): ReturnType<typeof parseYamlDocumentsWithLocations> {
  if (text.includes('\0')) return { mistakes: [{ line: 1, says: 'it is not a text file in UTF-8' }] }
  if (/\.json$/i.test(file) || (!/\.ya?ml$/i.test(file) && /^\s*[[{]/.test(text))) return parseJsonWithLocations(text)
  if (text.length > maxYamlChars)
    return { mistakes: [{ line: 1, says: 'it is too long for YAML; convert it to JSON' }] }
  return parseYamlDocumentsWithLocations(text)
}

async function listFiles(path: string): Promise<readonly string[]> {
  const found = await stat(path).catch(error => {
    throw usageError(`${path} can't be read: ${errorMessage(error)}.`)
  })
  if (!found.isDirectory()) return [path]
  const entries = await readdir(path, { recursive: true, withFileTypes: true })
  return entries
    .filter(entry => entry.isFile() || entry.isSymbolicLink())
    .filter(({ name }) => /\.(json|ya?ml)$/i.test(name) && name !== lintExceptionsFileName)
    .map(({ parentPath, name }) => join(parentPath, name))
    .toSorted()
}

/** Reads the text of an app definition file. @throws DcosctlError USAGE if the file can't be read */
export const readDefinitionText = (path: string): Promise<string> =>
  readSmallFile(path, maxDefinitionFileBytes).catch(error => {
    throw usageError(`${path} can't be read: ${errorMessage(error)}.`)
  })
