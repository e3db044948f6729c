// Writes a page for a browser, for anybody on this host to read.
import { because, wrongUsage } from '../errors.ts'
import { writeWhole } from './whole-file.ts'

/** A typo must not replace the cluster file. @throws DcosctlError USAGE */
export async function writeHtml(path: string, page: string): Promise<void> {
  if (!path.endsWith('.html')) throw wrongUsage(`The name of the page must end in .html: ${path}`)
  try {
    await writeWhole(path, page, 0o644)
  } catch (error) {
    throw wrongUsage(`The page can't be written: ${because(error)}.`)
  }
}
