// What the runners read from a checkout: its slow test files, and what has changed in it.
import { spawnSync } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { TestFile } from './topics.ts'

export const lastRunPath = 'test/repo/extended/last-run.json'

export interface SlowFile extends TestFile {
  readonly isExtended: boolean
  readonly needsLab: boolean
  /** It loads the machine, or its output depends on answers that come within seconds. */
  readonly runsAlone: boolean
}

/** The files of the extended suite, and those that CI runs on a lab. */
export function listSlowFiles(checkout: string): readonly SlowFile[] {
  const files = globSync('test/**/*.test.ts', { cwd: checkout }).flatMap(path => {
    const text = readFileSync(join(checkout, path), 'utf8')
    const hasTag = (tag: string) => new RegExp(`^// @module-tag ${tag}$`, 'm').test(text)
    const imports = [...text.matchAll(/ from '(\.[^']+)'$/gm)].map(([, target = '']) => join(dirname(path), target))
    const isExtended = hasTag('extended') || /\bextendedUnless\(/.test(text)
    const needsLab = /^test\/(lab\/|e2e\/|security\/nodes)/.test(path)
    return hasTag('endurance') ? [] : { path, imports, isExtended, needsLab, runsAlone: hasTag('alone') }
  })
  return files.filter(file => file.isExtended || file.needsLab).toSorted((a, b) => (a.path < b.path ? -1 : 1))
}

/** Returns what git prints, or undefined if it fails. */
function askGit(checkout: string, ...args: readonly string[]): string | undefined {
  const { status, stdout } = spawnSync('git', args, { cwd: checkout, encoding: 'utf8', maxBuffer: 2 ** 28 })
  return status === 0 ? stdout.trimEnd() : undefined
}

/** Includes what is not committed, but not the record of the suite. Returns undefined for an unknown commit. */
export function listChangesSince(checkout: string, commit: string): readonly string[] | undefined {
  const changed = askGit(checkout, 'diff', '--name-only', '--no-renames', '-z', `${commit}^{commit}`, '--')
  const added = askGit(checkout, 'ls-files', '--others', '--exclude-standard', '-z')
  if (changed === undefined || added === undefined) return undefined
  return `${changed}${added}`.split('\0').filter(path => path !== '' && path !== lastRunPath)
}

export const findCleanCommit = (checkout: string): string | undefined =>
  listChangesSince(checkout, 'HEAD')?.length === 0 ? askGit(checkout, 'rev-parse', 'HEAD') : undefined

export const readVersion = (checkout: string): string =>
  JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8')).version
