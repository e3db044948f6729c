// How far a whole run of the extended suite has come, so that it goes on after an interruption. Git ignores the file.
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { z } from 'zod'
import type { FileRun } from './run-file.ts'

const progressSchema = z.object({
  /** How long each file took when it last passed. */
  seconds: z.record(z.string(), z.number()),
  /** The whole run that has begun, and in which not all files have passed yet. */
  openRun: z
    .object({
      began: z.string(),
      passed: z.array(z.string()),
      /** A file stays here when it passes later: a test that fails now and then is a fault. */
      failedOnce: z.array(z.string()),
    })
    .optional(),
})
export type Progress = z.infer<typeof progressSchema>

const getPath = (checkout: string): string => join(checkout, '.extended/progress.json')

export function readProgress(checkout: string): Progress {
  const path = getPath(checkout)
  return existsSync(path) ? progressSchema.parse(JSON.parse(readFileSync(path, 'utf8'))) : { seconds: {} }
}

function writeProgress(checkout: string, progress: Progress): void {
  const path = getPath(checkout)
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(`${path}.new`, `${JSON.stringify(progress, null, 2)}\n`)
  renameSync(`${path}.new`, path)
}

export function beginRun(checkout: string): void {
  const openRun = { began: new Date().toISOString(), passed: [], failedOnce: [] }
  writeProgress(checkout, { ...readProgress(checkout), openRun })
}

export function endRun(checkout: string): void {
  writeProgress(checkout, { seconds: readProgress(checkout).seconds })
}

export function recordResult(
  checkout: string,
  { path, status, seconds }: Pick<FileRun, 'path' | 'status' | 'seconds'>,
) {
  const progress = readProgress(checkout)
  if (status === 'passed') progress.seconds[path] = seconds

  const { openRun } = progress
  if (openRun) {
    openRun.passed = openRun.passed.filter(each => each !== path)
    if (status === 'passed') openRun.passed.push(path)
    if (status === 'failed' && !openRun.failedOnce.includes(path)) openRun.failedOnce.push(path)
  }
  writeProgress(checkout, progress)
}

export function listNotPassed<F extends { readonly path: string }>(
  checkout: string,
  files: readonly F[],
): readonly F[] {
  const passed = new Set(readProgress(checkout).openRun?.passed)
  return files.filter(({ path }) => !passed.has(path))
}
