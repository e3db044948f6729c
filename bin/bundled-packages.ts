// The npm packages that a bundle contains.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

export interface BundledPackage {
  readonly folder: string
  readonly name: string
  readonly version: string
  /** An SPDX expression. Old packages have only a file with the licence's text. */
  readonly license: string | undefined
}

/** @param modules paths of files; those outside `node_modules` are our own */
export function findBundledPackages(modules: readonly string[]): readonly BundledPackage[] {
  const folders = modules.flatMap(path => /^(\/.*\/node_modules\/(?:@[^/]+\/)?[^/]+)\//.exec(path)?.[1] ?? [])
  return [...new Set(folders)].toSorted().map(folder => {
    const { name, version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
    return { folder, name, version, license: typeof license === 'string' ? license : undefined }
  })
}
