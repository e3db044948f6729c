// Runs test files side by side and keeps each result, so that an interrupted suite can continue.
import { existsSync } from 'node:fs'
import { summaryOf } from '../summary.ts'
import {
  clearResult,
  type FileResult,
  formatResult,
  hasEverFailed,
  pathsOf,
  readResult,
  type Suite,
  saveResult,
} from './results.ts'

/** Where vitest writes its JSON report and its output for one test file. */
export interface OutputPaths {
  readonly report: string
  readonly log: string
}

interface RunOptions {
  /** How many files run at once. */
  readonly jobs: number
  /** If set, one more job takes the shortest file each time this resolves. It must resolve once the signal is aborted. */
  readonly waitForIdle?: ((signal: AbortSignal) => Promise<void>) | undefined
  /** True for a file that loads the machine, or whose output depends on answers that come within seconds. */
  readonly runsAlone: (file: string) => boolean
  /** For somebody who looks for the cause of a failure. The failure still counts. */
  readonly repeatsFailed: boolean
  /** Resolves to whether vitest exited with 0. */
  readonly runFile: (file: string, paths: OutputPaths) => Promise<boolean>
  readonly print: (line: string) => void
}

/** Runs the files that have no result yet, and prints a line for every file. */
export async function runSuite(
  suite: Suite,
  { jobs, waitForIdle, runsAlone, repeatsFailed, runFile, print }: RunOptions,
): Promise<void> {
  const finalStatuses: readonly unknown[] = repeatsFailed ? ['passed'] : ['passed', 'failed']
  const pending = suite.files.filter(file => !finalStatuses.includes(readResult(suite, file)?.status))
  for (const file of suite.files) if (!pending.includes(file)) print(formatResult(suite, file))

  async function run(file: string): Promise<void> {
    const paths = pathsOf(suite, file)
    clearResult(suite, file)
    const startMs = Date.now()
    const status = (await runFile(file, paths)) ? readStatus(paths.report) : 'failed'
    saveResult(suite, file, { status, startMs, endMs: Date.now() })
    print(formatResult(suite, file))
  }
  for (const file of pending.filter(runsAlone)) await run(file)

  const shared = pending.filter(file => !runsAlone(file))
  const allTaken = new AbortController()
  async function work(takeFile: () => Promise<string | undefined>): Promise<void> {
    for (let file = await takeFile(); file !== undefined; file = await takeFile()) await run(file)
    allTaken.abort()
  }
  await Promise.all([
    ...Array.from({ length: jobs }, () => work(async () => shared.shift())),
    waitForIdle && work(() => waitForIdle(allTaken.signal).then(() => shared.pop())),
  ])
}

/** A file with a skipped test has not passed: it runs again, in case the missing program is there by then. */
function readStatus(report: string): FileResult['status'] {
  if (!existsSync(report)) return 'failed'
  return summaryOf([report], { runsEverything: true, withOptional: true, isExtended: true }).good ? 'passed' : 'skipped'
}

/** Counts the tests of all files, also of those that passed earlier. */
export function summarizeSuite(suite: Suite, runsEverything: boolean): ReturnType<typeof summaryOf> {
  const reportOf = (file: string) => pathsOf(suite, file).report
  const failedRuns = suite.files.filter(file => hasEverFailed(suite, file)).map(reportOf)
  return summaryOf(suite.files.map(reportOf), { runsEverything, isExtended: true, failedRuns })
}
