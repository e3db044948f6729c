// `npm run test:extended`: runs the tests tagged `extended`, in the files that have not run on this code yet.
// Usage: [SUITE_SEED=N] node test/repo/extended/run.ts [--jobs N] [--status] [PART-OF-A-PATH…]

import { execFileSync, spawn } from 'node:child_process'
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { closeSync, globSync, lstatSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { cpus } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { buildIntoNewFolder } from '../../e2e/helpers/build-dcosctl.ts'
import { repository } from '../../lab/paths.ts'
import { labUnavailable } from '../../lab/requirements.ts'
import { describeWholeRun, lastRunPath, readLastRun, sortLongestFirst } from './last-run.ts'
import { formatResult, hasPassed } from './results.ts'
import { type OutputPaths, runSuite, summarizeSuite } from './suite.ts'

const read = (file: string) => readFileSync(join(repository, file), 'utf8')
const git = (...args: readonly string[]) =>
  execFileSync('git', args, { cwd: repository, encoding: 'utf8', maxBuffer: Number.POSITIVE_INFINITY })

/** The commit, and a hash of uncommitted changes: a result says nothing about code that was edited since. */
function identifyCode(): string {
  const commit = git('rev-parse', 'HEAD').trim()
  const code = ['--', `:!${lastRunPath}`]
  const untracked = git('ls-files', '--others', '--exclude-standard', '-z', ...code)
    .split('\0')
    .filter(file => file !== '' && lstatSync(join(repository, file)).isFile())
  const changes = git('diff', '--binary', 'HEAD', ...code) + untracked.map(file => `${file}\n${read(file)}`).join('')
  return changes === '' ? commit : `${commit}-${createHash('sha256').update(changes).digest('hex').slice(0, 8)}`
}

let built: string | undefined
process.once('exit', () => built && rmSync(built, { recursive: true, force: true }))

async function runFile(file: string, { report, log }: OutputPaths): Promise<boolean> {
  built ??= buildIntoNewFolder()
  const env = { ...process.env, BUILT_DCOSCTL: built, SUITE_SEED: String(suite.seed) }
  const vitest = join(repository, 'node_modules/vitest/vitest.mjs')
  const args = [
    vitest,
    'run',
    join(repository, file),
    '--tags-filter=extended && !endurance',
    '--fsModuleCache',
    '--no-color',
    '--reporter=verbose',
    '--reporter=json',
    `--outputFile=${report}`,
  ]
  const output = openSync(log, 'w')
  const child = spawn(process.execPath, args, { cwd: repository, env, stdio: ['ignore', output, output] })
  closeSync(output)
  const [exitCode] = await once(child, 'close')
  return exitCode === 0
}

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

function recordWholeRun(): void {
  const isOneCommit = !code.includes('-') && identifyCode() === code
  const wholeRun = isOneCommit && describeWholeRun(suite, code)
  if (wholeRun) writeFileSync(join(repository, lastRunPath), `${JSON.stringify(wholeRun, null, 2)}\n`)
  console.log(
    wholeRun
      ? `It took ${wholeRun.minutes} min. Commit ${lastRunPath}.`
      : `${lastRunPath} stays as it is: this was not one clean commit.`,
  )
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { jobs: { type: 'string' }, status: { type: 'boolean', default: false } },
})
if (!/^[1-9]\d*$/.test(values.jobs ?? '1'))
  exitWithUsageError(`--jobs must be a number from 1 on, not "${values.jobs}".`)

const tagged = globSync('test/**/*.test.ts', { cwd: repository })
  .filter(file => /^\/\/ @module-tag extended$|\bextendedUnless\(/m.test(read(file)))
  .toSorted()
const unknown = positionals.find(part => !tagged.some(file => file.includes(part)))
if (unknown !== undefined) exitWithUsageError(`No file of the extended suite has "${unknown}" in its path.`)

const files = tagged.filter(file => positionals.length === 0 || positionals.some(part => file.includes(part)))
const code = identifyCode()
// Each commit tries other combinations, and an interrupted run goes on with the same.
const seed = process.env.SUITE_SEED ?? String(Number.parseInt(code.slice(0, 3), 16))
if (!/^\d{1,9}$/.test(seed)) exitWithUsageError(`SUITE_SEED must be a number, not "${seed}".`)
const suite = {
  files: sortLongestFirst(files, readLastRun()),
  folder: join(repository, '.extended', code.replace(/(?<=^\w{12})\w+/, '')),
  seed: Number(seed),
}

console.log(`SUITE_SEED=${seed}`)
if (values.status) {
  for (const file of files) console.log(formatResult(suite, file))
  process.exitCode = files.every(file => hasPassed(suite, file)) ? 0 : 1
} else {
  const isWhole = positionals.length === 0
  const runsAlone = (file: string) => /^\/\/ @module-tag alone$/m.test(read(file))
  const jobs = values.jobs === undefined ? { jobs: 2, waitForIdle } : { jobs: Number(values.jobs) }
  await runSuite(suite, { ...jobs, runsAlone, repeatsFailed: !isWhole, runFile, print: console.log })
  if (isWhole) recordWholeRun()
  const { lines, good } = summarizeSuite(suite, labUnavailable() === undefined)
  console.log(lines.join('\n'))
  process.exitCode = good ? 0 : 1
}
