// Whether a link leads out of a folder. In a folder from git, somebody else may have made it.
import { realpath } from 'node:fs/promises'
import { relative } from 'node:path'
import { hasCode, ifThere } from '../errors.ts'

/** False for what is not there. */
export async function leadsOut(folder: string, path: string): Promise<boolean> {
  const real = await ifThere(Promise.all([realpath(folder), realpath(path)]), error => hasCode(error, 'ENOENT'))
  return real !== undefined && /^\.\.(\/|$)/.test(relative(...real))
}
