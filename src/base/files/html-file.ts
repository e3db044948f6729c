// Writes an HTML file that all users of this host can read.
import { because, wrongUsage } from '../errors.ts'
import { writeWhole } from './whole-file.ts'

/**
 * Requires the extension .html, so that a typo can't overwrite the cluster file.
 * @throws DcosctlError USAGE
 */
export async function writeHtml(path: string, page: string): Promise<void> {
  if (!path.endsWith('.html')) throw wrongUsage(`The name of the page must end in .html: ${path}`)
  try {
    await writeWhole(path, page, 0o644)
  } catch (error) {
    throw wrongUsage(`The page can't be written: ${because(error)}.`)
  }
}
