// Writes an HTML file that all users of this host can read.
import { errorMessage, usageError } from '../errors.ts'
import { writeFileAtomically } from './atomic-write.ts'

/**
 * Writes an HTML page atomically. The path must end in .html, so that a typo can't overwrite the cluster file.
 * @throws DcosctlError USAGE
 */
export async function writeHtmlFile(path: string, html: string): Promise<void> {
  if (!path.endsWith('.html')) throw usageError(`The name of the page must end in .html: ${path}`)
  try {
    await writeFileAtomically(path, html, 0o644)
  } catch (error) {
    throw usageError(`The page can't be written: ${errorMessage(error)}.`)
  }
}
