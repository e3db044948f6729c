// The last part of `bin/test --changed`: runs the shortest of the slow files that a change concerns, and lists the rest.
// Usage: node test/repo/extended/changed.ts --reports FOLDER --until EPOCH-SECONDS COMMIT
import { copyFileSync, existsSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { repository } from '../../lab/paths.ts'
import { labUnavailable } from '../../lab/requirements.ts'
import { listChangesSince, listSlowFiles, readVersion } from './checkout.ts'
import { readLastRun, seedOf } from './last-run.ts'
import { formatMinutes, formatRun, runFile } from './run-file.ts'
import { estimateSeconds, runShortestFiles } from './suite.ts'
import { isConcerned } from './topics.ts'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { reports: { type: 'string', default: '.' }, until: { type: 'string' } },
})
const [base = 'HEAD'] = positionals
const changes = listChangesSince(repository, base)
if (!changes) throw new Error(`git can't compare this checkout with ${base}`)

const concerned = listSlowFiles(repository).filter(file => changes.some(changed => isConcerned(file, changed)))
const whyNoLab = labUnavailable({ s3: false })
const runnable = concerned.filter(({ needsLab }) => !needsLab || whyNoLab === undefined)
const durations = readLastRun(repository).files
console.log(
  `Files changed since ${base.slice(0, 8)}: ${changes.length}. Slow test files for them: ${concerned.length}.`,
)
if (runnable.length < concerned.length) console.log(`No lab can run here: ${whyNoLab}`)

const leftOut = await runShortestFiles(runnable, {
  durations,
  jobs: 2,
  getSecondsLeft: () => Number(values.until) - Date.now() / 1000,
  async run({ path }) {
    const run = await runFile(path, { seed: seedOf(readVersion(repository)), suite: 'both' })
    console.log(formatRun(run))
    if (existsSync(run.report))
      copyFileSync(run.report, join(values.reports, `changed-${path.replaceAll('/', '-')}.json`))
    if (run.status === 'failed') process.exitCode = 1
  },
})

const notRun = [...leftOut, ...concerned.filter(file => !runnable.includes(file))]
if (notRun.length > 0) console.log('Left out. Run one with: npx vitest run FILE')
for (const file of notRun) console.log(`        ${formatMinutes(estimateSeconds(file, durations))} ${file.path}`)
