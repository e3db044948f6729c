// Packages with a service, which bin/setup unpacks instead of installing them.
import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'

const folder = '/var/cache/dcosctl-lab/programs'

/** Has a script that starts each of their programs. */
export const unpackedPrograms = join(folder, 'bin')

/** What stands before the paths of this package; empty if it was not unpacked. */
export const rootOf = (name: string): string => (existsSync(join(folder, name)) ? join(folder, name) : '')

/** For this process and its children. Installed programs come first. */
export function putUnpackedOnPath(): void {
  const folders = (process.env.PATH ?? '').split(delimiter)
  if (!folders.includes(unpackedPrograms)) process.env.PATH = [...folders, unpackedPrograms].join(delimiter)
}
