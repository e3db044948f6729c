// Adds up vitest's JSON reports: names what failed, says why tests were skipped, and closes with one line of counts.
import { existsSync, readFileSync } from 'node:fs'
import { parseArgs } from 'node:util'
import { z } from 'zod'
import { labUnavailable } from '../lab/requirements.ts'
import { isOptional } from '../utils/needs.ts'

const report = z.object({
  success: z.boolean(),
  testResults: z.array(
    z.object({
      name: z.string(),
      status: z.string(),
      message: z.string().optional(),
      assertionResults: z.array(
        z.object({
          fullName: z.string(),
          status: z.string(),
          failureMessages: z.array(z.string()).nullish(),
          meta: z.object({ skipped: z.string().optional() }),
          tags: z.array(z.string()).optional(),
        }),
      ),
    }),
  ),
})

interface Summary {
  readonly lines: readonly string[]
  readonly good: boolean
}

interface SummaryOptions {
  /** A skipped test is a failure: it would be one that nobody ever runs. */
  readonly runsEverything: boolean
  /** That also holds for tests of the programs that only .ci/run installs. */
  readonly withOptional?: boolean
  /** Whose tests were asked for. Those of the other suite don't count as skipped. */
  readonly suite?: 'ci' | 'extended'
  /** The parts of `bin/test` that were not asked for. */
  readonly partsLeftOut?: readonly string[]
  /** Reports of runs in which vitest did not exit with 0. After an unhandled error, a report can still say `success`. */
  readonly failedRuns?: readonly string[]
}

export function summaryOf(paths: readonly string[], options: SummaryOptions): Summary {
  const { runsEverything, withOptional, suite = 'ci', partsLeftOut = [], failedRuns = [] } = options
  const missing = paths.filter(path => !existsSync(path)).map(path => `no report was written: ${path}`)
  const reports = paths
    .filter(path => existsSync(path))
    .map(path => {
      const { success, testResults } = report.parse(JSON.parse(readFileSync(path, 'utf8')))
      return { success: success && !failedRuns.includes(path), testResults }
    })
  const all = reports.flatMap(({ testResults }) => testResults.flatMap(({ assertionResults }) => assertionResults))
  // Left out by choice, on every machine: they have scripts of their own.
  const isLeftOut = (tags: readonly string[] = []) =>
    tags.includes('endurance') || suite === (tags.includes('extended') ? 'ci' : 'extended')
  const tests = all.filter(({ status, tags }) => status !== 'skipped' || !isLeftOut(tags))
  const passed = tests.filter(({ status }) => status === 'passed')
  const skipped = tests.filter(({ status }) => status !== 'passed' && status !== 'failed')
  const failures = [...missing, ...reports.flatMap(failuresIn)]
  if (passed.length === 0) failures.push('no test has passed')
  const required = skipped.filter(({ meta }) => withOptional || !isOptional(meta.skipped))
  if (runsEverything)
    failures.push(...required.map(({ fullName }) => `skipped, although this machine can run it: ${fullName}`))

  const reasons = Map.groupBy(skipped, ({ meta }) => meta.skipped ?? 'no reason given')
  return {
    good: failures.length === 0,
    lines: [
      ...failures.map(name => `failed: ${name}`),
      ...[...reasons].map(([reason, { length }]) => `skipped ${length}: ${reason}`),
      ...(all.length > tests.length
        ? [
            `${all.length - tests.length} more run with: ${suite === 'extended' ? 'bin/test --all, npm run ' : 'npm run test:extended, '}test:endurance`,
          ]
        : []),
      ...(partsLeftOut.length > 0
        ? [`not run, and not counted below: the ${partsLeftOut.join(' and ')} tests. Run them too with: bin/test --all`]
        : []),
      `${passed.length} passed, ${failures.length} failed, ${skipped.length} skipped`,
    ],
  }
}

/** Returns an error's first line, and the places in the project that led to it. Of a long log, often only the end is kept. */
function quoteError(stack = ''): readonly string[] {
  const [message, ...rest] = stack.split('\n').map(line => line.trim())
  const places = rest.filter(line => line.startsWith('at ') && line.includes('.ts:') && !line.includes('node_modules'))
  return message ? [message.slice(0, 300), ...places.slice(0, 3)] : []
}

/** A file that could not be loaded, or a run that broke outside of any test, is a failure too. */
function failuresIn({ success, testResults }: z.infer<typeof report>): readonly string[] {
  const named = testResults.flatMap(({ name, status, message, assertionResults }) => {
    const failed = assertionResults
      .filter(test => test.status === 'failed')
      .map(({ fullName, failureMessages }) => [fullName, ...quoteError(failureMessages?.[0])].join('\n  '))
    return status === 'failed' && failed.length === 0 ? [message ? `${name}: ${message}` : name] : failed
  })
  return success || named.length > 0 ? named : ['the test run itself: see its output above']
}

if (import.meta.main) {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      'with-optional': { type: 'boolean', default: false },
      'left-out': { type: 'string', multiple: true, default: [] },
    },
  })
  const machine = { runsEverything: labUnavailable() === undefined, withOptional: values['with-optional'] }
  const { lines, good } = summaryOf(positionals, { ...machine, partsLeftOut: values['left-out'] })
  console.log(lines.join('\n'))
  process.exitCode = good ? 0 : 1
}
