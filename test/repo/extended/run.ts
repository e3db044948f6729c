// `npm run test:extended`: runs the named files of the extended suite, or all that have not passed in the open run.
// Usage: [SUITE_SEED=N] node test/repo/extended/run.ts [--begin] [--jobs N] [PART-OF-A-PATH…]

import { cpus } from 'node:os'
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { repository } from '../../lab/paths.ts'
import { labUnavailable } from '../../lab/requirements.ts'
import { type ExtendedFile, listExtendedFiles, readVersion, seedOf } from './checkout.ts'
import { beginRun, endRun, listNotPassed, readProgress, recordResult } from './progress.ts'
import { type FileRun, formatRun, runFile, summarizeRuns } from './run-file.ts'
import { runFiles, sortLongestFirst } from './suite.ts'

/** Resolves once a fifth of the processors' time was left over for 20 seconds, as while files wait for time limits. */
async function waitForIdle(signal: AbortSignal): Promise<void> {
  const [periodMs, idleShare] = [20_000, 0.2]
  const readIdleMs = () => cpus().reduce((sum, { times }) => sum + times.idle, 0) / cpus().length
  while (!signal.aborted) {
    const before = readIdleMs()
    await pause(periodMs, undefined, { signal }).catch(() => undefined)
    if (readIdleMs() - before > periodMs * idleShare) return
  }
}

function exitWithUsageError(message: string): never {
  console.error(message)
  process.exit(2)
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { begin: { type: 'boolean' }, jobs: { type: 'string' } },
})
if (!/^[1-9]\d*$/.test(values.jobs ?? '1'))
  exitWithUsageError(`--jobs must be a number from 1 on, not "${values.jobs}".`)
const seed = process.env.SUITE_SEED ?? String(seedOf(readVersion(repository)))
if (!/^\d{1,9}$/.test(seed)) exitWithUsageError(`SUITE_SEED must be a number, not "${seed}".`)
const all = listExtendedFiles(repository)
const unknown = positionals.find(part => !all.some(({ path }) => path.includes(part)))
if (unknown !== undefined) exitWithUsageError(`No file of the extended suite has "${unknown}" in its path.`)

async function runAndRecord(files: readonly ExtendedFile[]): Promise<readonly FileRun[]> {
  const runs: FileRun[] = []
  const jobs = values.jobs === undefined ? { jobs: 2, waitForIdle } : { jobs: Number(values.jobs) }
  await runFiles(sortLongestFirst(files, readProgress(repository).seconds), {
    ...jobs,
    async run({ path }) {
      const run = await runFile(path, Number(seed))
      runs.push(run)
      console.log(formatRun(run))
      recordResult(repository, run)
    },
  })
  return runs
}

/** Returns true if nothing has failed. */
function printSummary(runs: readonly FileRun[]): boolean {
  if (runs.length === 0) return true
  const { lines, good } = summarizeRuns(runs, labUnavailable() === undefined)
  console.log(lines.join('\n'))
  return good
}

/** Returns true once every file has passed. */
async function runWholeSuite(): Promise<boolean> {
  const earlierRun = values.begin ? undefined : readProgress(repository).openRun
  if (earlierRun) console.log(`Going on with the run of ${earlierRun.began}. To start over, add --begin.`)
  else beginRun(repository)

  const runs = await runAndRecord(listNotPassed(repository, all))

  const left = listNotPassed(repository, all)
  const failedOnce = readProgress(repository).openRun?.failedOnce ?? []
  const passedLater = failedOnce.filter(path => !left.some(file => file.path === path))
  for (const path of passedLater) console.log(`passed only after a failure: ${path}`)
  for (const { path } of left) console.log(`not passed: ${path}`)
  console.log(`${all.length - left.length} of ${all.length} files have passed.`)
  if (left.length === 0) endRun(repository)
  return printSummary(runs) && left.length === 0
}

async function runNamedFiles(): Promise<boolean> {
  if (values.begin) exitWithUsageError('--begin starts a run of all files. Leave it out to run those that you name.')
  return printSummary(await runAndRecord(all.filter(({ path }) => positionals.some(part => path.includes(part)))))
}

console.log(`SUITE_SEED=${seed}`)
const hasPassed = positionals.length === 0 ? await runWholeSuite() : await runNamedFiles()
process.exitCode = hasPassed ? 0 : 1
