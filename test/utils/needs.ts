// What a test needs beyond Node.js. Where that is missing the test is skipped, and bin/test says why.
import { existsSync } from 'node:fs'
import { delimiter, resolve } from 'node:path'
import { putUnpackedOnPath } from './unpacked.ts'

// Whoever starts such a program asks here first whether it exists.
putUnpackedOnPath()

declare module 'vitest' {
  interface TaskMeta {
    /** Why the test was skipped (test/repo/summary.ts). */
    skipped?: string
  }
}

/** Options of a `test` or `describe` that is skipped where there is a reason. */
export const unless = (reason: string | undefined) =>
  reason === undefined ? {} : { skip: true, meta: { skipped: reason } }

/** The reason where programs (or files, by their whole path) are missing; undefined where all are there. */
export function notInstalled(programs: readonly string[]): string | undefined {
  const folders = (process.env.PATH ?? '').split(delimiter).concat('/usr/sbin', '/sbin')
  const missing = programs.filter(program => !folders.some(folder => existsSync(resolve(folder, program))))
  return missing.length === 0 ? undefined : `not installed: ${missing.join(', ')}`
}

const leftToCi = 'is optional and not installed (.ci/run installs it with micromamba)'

/** The reason where a program is missing that bin/test does not install. Only CI counts that as a failure. */
export const optional = (program: string): string => `${program} ${leftToCi}`
export const isOptional = (reason: string | undefined): boolean => reason?.endsWith(leftToCi) ?? false
