// Runs one slow test file in a vitest of its own.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, existsSync, mkdirSync, openSync, rmSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { buildIntoNewFolder } from '../../e2e/helpers/build-dcosctl.ts'
import { repository } from '../../lab/paths.ts'
import { summaryOf } from '../summary.ts'

export interface FileRun {
  readonly path: string
  /** A file with a skipped test has not passed. */
  readonly status: 'passed' | 'failed' | 'skipped'
  readonly seconds: number
  readonly report: string
  readonly log: string
}

/** Each start of a runner has its own, so no log of a failure is overwritten. */
const outputFolder = join(repository, '.extended', new Date().toISOString().replaceAll(/:|\.\d+/g, ''))

let built: string | undefined
process.once('exit', () => built && rmSync(built, { recursive: true, force: true }))

export function readStatus(isExitZero: boolean, report: string): FileRun['status'] {
  if (!isExitZero || !existsSync(report)) return 'failed'
  return summaryOf([report], { runsEverything: true, withOptional: true, suite: 'extended' }).good
    ? 'passed'
    : 'skipped'
}

export async function runFile(path: string, seed: number): Promise<FileRun> {
  built ??= buildIntoNewFolder()
  const [report, log] = [join(outputFolder, `${path}.json`), join(outputFolder, `${path}.log`)]
  const args = [
    join(repository, 'node_modules/vitest/vitest.mjs'),
    'run',
    join(repository, path),
    '--tags-filter=extended && !endurance',
    '--fsModuleCache',
    '--no-color',
    '--reporter=verbose',
    '--reporter=json',
    `--outputFile=${report}`,
  ]
  const env = { ...process.env, BUILT_DCOSCTL: built, SUITE_SEED: String(seed) }
  mkdirSync(dirname(log), { recursive: true })
  const output = openSync(log, 'w')
  const startMs = Date.now()
  const child = spawn(process.execPath, args, { cwd: repository, env, stdio: ['ignore', output, output] })
  closeSync(output)
  const [exitCode] = await once(child, 'close')
  const seconds = Math.round((Date.now() - startMs) / 1000)
  return { path, status: readStatus(exitCode === 0, report), seconds, report, log }
}

const formatMinutes = (seconds: number): string => `${(seconds / 60).toFixed(1).padStart(5)} min`

export const formatRun = ({ path, status, seconds, log }: FileRun): string =>
  `${status.padEnd(7)} ${formatMinutes(seconds)} ${path}${status === 'passed' ? '' : `\n  see ${log}`}`

/** Counts the tests of these files. Vitest's report can say `success` after an unhandled error. */
export const summarizeRuns = (runs: readonly FileRun[], runsEverything: boolean): ReturnType<typeof summaryOf> =>
  summaryOf(
    runs.map(({ report }) => report),
    {
      runsEverything,
      suite: 'extended',
      failedRuns: runs.filter(({ status }) => status === 'failed').map(({ report }) => report),
    },
  )
