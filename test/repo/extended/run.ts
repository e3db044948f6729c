// `npm run test:extended`: runs the files of the extended suite that are due, or those that are named.
// Usage: [SUITE_SEED=N] node test/repo/extended/run.ts [--begin] [--jobs N] [--status] [PART-OF-A-PATH…]

import { cpus } from 'node:os'
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { repository } from '../../lab/paths.ts'
import { labUnavailable } from '../../lab/requirements.ts'
import { findCleanCommit, lastRunPath, listSlowFiles, readVersion, type SlowFile } from './checkout.ts'
import { beginRun, judgeFiles, readLastRun, recordOutcome, seedOf } from './last-run.ts'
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
  options: { begin: { type: 'boolean' }, jobs: { type: 'string' }, status: { type: 'boolean' } },
})
if (!/^[1-9]\d*$/.test(values.jobs ?? '1'))
  exitWithUsageError(`--jobs must be a number from 1 on, not "${values.jobs}".`)
const seed = process.env.SUITE_SEED ?? String(seedOf(readVersion(repository)))
if (!/^\d{1,9}$/.test(seed)) exitWithUsageError(`SUITE_SEED must be a number, not "${seed}".`)
const all = listSlowFiles(repository).filter(({ isExtended }) => isExtended)
const unknown = positionals.find(part => !all.some(({ path }) => path.includes(part)))
if (unknown !== undefined) exitWithUsageError(`No file of the extended suite has "${unknown}" in its path.`)

const isWhole = positionals.length === 0
const files = all.filter(({ path }) => isWhole || positionals.some(part => path.includes(part)))
/** All files test the build of this commit, also if the checkout moves on. */
const commit = findCleanCommit(repository)
const runs: FileRun[] = []

async function runAndRecord(file: SlowFile): Promise<void> {
  const run = await runFile(file.path, { seed: Number(seed), suite: 'extended' })
  runs.push(run)
  console.log(formatRun(run))
  if (run.status === 'skipped' || commit === undefined || findCleanCommit(repository) !== commit) return
  recordOutcome(repository, file, {
    hasPassed: run.status === 'passed',
    commit,
    seed: Number(seed),
    seconds: run.seconds,
  })
}

if (values.begin) beginRun(repository)
console.log(`SUITE_SEED=${seed}`)
const isRunOfRelease = readLastRun(repository).version === readVersion(repository)
if (!values.status) {
  if (isWhole && !isRunOfRelease)
    exitWithUsageError('The run of this version has not begun. Name the files that you want, or add --begin.')
  if (commit === undefined) console.log(`The checkout has uncommitted changes, so ${lastRunPath} stays as it is.`)
  const judge = judgeFiles(repository)
  const chosen = files.filter(file => !isWhole || judge(file).status === 'due')
  const jobs = values.jobs === undefined ? { jobs: 2, waitForIdle } : { jobs: Number(values.jobs) }
  await runFiles(sortLongestFirst(chosen, readLastRun(repository).files), { ...jobs, run: runAndRecord })
}

const judge = judgeFiles(repository)
const standings = values.status || isWhole ? files.map(file => ({ ...file, ...judge(file) })) : []
const open = standings.filter(({ status }) => status !== 'passed')
for (const { status, path, why } of values.status ? standings : open) console.log(`${status.padEnd(7)} ${path}: ${why}`)
if (standings.length > 0) console.log(`${standings.length - open.length} of ${standings.length} files have passed.`)
const summary = runs.length === 0 ? undefined : summarizeRuns(runs, labUnavailable() === undefined)
if (summary) console.log(summary.lines.join('\n'))
process.exitCode = open.length === 0 && summary?.good !== false ? 0 : 1
