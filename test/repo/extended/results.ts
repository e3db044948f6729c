// The results of the extended suite on one state of the code. Each test file has its own, so two runners can share them.
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { z } from 'zod'

const fileResult = z.object({
  status: z.enum(['passed', 'failed', 'skipped']),
  startMs: z.number(),
  endMs: z.number(),
})
export type FileResult = z.infer<typeof fileResult>

export interface Suite {
  readonly files: readonly string[]
  /** Holds the results for one state of the code. */
  readonly folder: string
  readonly seed: number
}

export const pathsOf = ({ folder, seed }: Suite, file: string) => ({
  result: join(folder, `seed-${seed}`, `${file}.result.json`),
  report: join(folder, `seed-${seed}`, `${file}.report.json`),
  log: join(folder, `seed-${seed}`, `${file}.log`),
})

/** It stays, whatever the file does in a later run or with another seed. */
const failureLogOf = ({ folder }: Suite, file: string) => join(folder, 'failed', `${file}.log`)

export const hasEverFailed = (suite: Suite, file: string): boolean => existsSync(failureLogOf(suite, file))

export function readResult(suite: Suite, file: string): FileResult | undefined {
  const { result } = pathsOf(suite, file)
  return existsSync(result) ? fileResult.parse(JSON.parse(readFileSync(result, 'utf8'))) : undefined
}

export function clearResult(suite: Suite, file: string): void {
  const { result, report, log } = pathsOf(suite, file)
  mkdirSync(dirname(result), { recursive: true })
  for (const path of [result, report]) rmSync(path, { force: true })
  writeFileSync(log, '')
}

export function saveResult(suite: Suite, file: string, result: FileResult): void {
  const paths = pathsOf(suite, file)
  if (result.status === 'failed') cpSync(paths.log, failureLogOf(suite, file))
  writeFileSync(paths.result, JSON.stringify(result))
}

export const hasPassed = (suite: Suite, file: string): boolean =>
  readResult(suite, file)?.status === 'passed' && !hasEverFailed(suite, file)

export function formatResult(suite: Suite, file: string): string {
  const result = readResult(suite, file)
  const minutes = result && ((result.endMs - result.startMs) / 60_000).toFixed(1)
  const line = result
    ? `${result.status.padEnd(7)} ${minutes?.padStart(6)} min ${file}`
    : `${'not run'.padEnd(18)} ${file}`
  if (!hasEverFailed(suite, file)) return line
  return `${line}\n  ${result?.status === 'failed' ? 'see' : 'it has failed before, see'} ${failureLogOf(suite, file)}`
}
