// Writes an HTML file. A new one is private, and one that is replaced keeps its mode.
import { stat } from 'node:fs/promises'
import { errorMessage, ignoreMissing, usageError } from '../errors.ts'
import { writeFileAtomically } from './atomic-write.ts'

/**
 * Writes an HTML page atomically. The path must end in .html, so that a typo can't overwrite the cluster file.
 * @throws DcosctlError USAGE
 */
export async function writeHtmlFile(path: string, html: string): Promise<void> {
  if (!path.endsWith('.html')) throw usageError(`The name of the page must end in .html: ${path}`)
  try {
    const { mode = 0o600 } = (await ignoreMissing(stat(path))) ?? {}
    await writeFileAtomically(path, html, mode & 0o666)
  } catch (error) {
    throw usageError(`The page can't be written: ${errorMessage(error)}.`)
  }
}
