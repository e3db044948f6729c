// A released dcosctl, as it was: its commit checked out and installed, once per machine.
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { keepFirst } from '../lab/debian-tree.ts'
import { repository } from '../lab/paths.ts'

const cache = '/var/cache/dcosctl-released'

const git = (args: readonly string[]): Buffer =>
  execFileSync('git', ['-C', repository, ...args], {
    maxBuffer: 256 * 1024 * 1024,
    stdio: ['ignore', 'pipe', 'ignore'],
  })

/** Why this release can't be had here; undefined if it can. */
export function releaseUnavailable(commit: string): string | undefined {
  try {
    git(['cat-file', '-e', `${commit}^{commit}`])
    return undefined
  } catch {
    return `the history has no ${commit}: this is a shallow clone`
  }
}

/** Its folder; `bin/dcosctl` is in it. */
export function releasedDcosctl(commit: string): string {
  const folder = join(cache, commit)
  if (existsSync(folder)) return folder
  const unfinished = `${folder}.${process.pid}`
  rmSync(unfinished, { recursive: true, force: true })
  mkdirSync(unfinished, { recursive: true })
  execFileSync('tar', ['-x', '-C', unfinished], { input: git(['archive', commit]) })
  // The stdout of a bench is for its figures.
  execFileSync('npm', ['ci', '--no-audit', '--no-fund', '--loglevel=error'], {
    cwd: unfinished,
    stdio: ['ignore', 2, 2],
  })
  keepFirst(unfinished, folder)
  return folder
}
