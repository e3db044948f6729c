// What the runner reads from a checkout: the files of the extended suite, and its version.
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

export interface ExtendedFile {
  readonly path: string
  /** The file loads the machine, or its output depends on answers that come within seconds. */
  readonly runsAlone: boolean
}

export function listExtendedFiles(checkout: string): readonly ExtendedFile[] {
  const files: ExtendedFile[] = []
  for (const path of globSync('test/**/*.test.ts', { cwd: checkout }).toSorted()) {
    const text = readFileSync(join(checkout, path), 'utf8')
    const hasTag = (tag: string) => new RegExp(`^// @module-tag ${tag}$`, 'm').test(text)
    const isExtended = hasTag('extended') || /\bextendedUnless\(/.test(text)
    if (isExtended && !hasTag('endurance')) files.push({ path, runsAlone: hasTag('alone') })
  }
  return files
}

export const readVersion = (checkout: string): string =>
  JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8')).version

/** Each version tries other combinations. */
export const seedOf = (version: string): number =>
  version.split('.', 3).reduce((seed, part) => seed * 100 + Number.parseInt(part, 10), 0)
