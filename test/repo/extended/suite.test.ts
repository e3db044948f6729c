// The runner of the extended suite continues where it stopped, and loses no failure.
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { scratch } from '../../utils/scratch.ts'
import { describeWholeRun } from './last-run.ts'
import type { Suite } from './results.ts'
import { runSuite, summarizeSuite } from './suite.ts'

type Outcome = 'passed' | 'failed' | 'skipped' | 'killed' | 'unhandled error'

const newSuite = (): Suite => ({ files: ['test/a', 'test/b', 'test/c'], folder: scratch(), seed: 7 })

/** Runs the suite on a fake vitest, whose files have one test each. A file without an outcome passes. */
async function run(
  suite: Suite,
  outcomes: Readonly<Record<string, Outcome>> = {},
  {
    jobs = 1,
    repeatsFailed = false,
    alone = [] as readonly string[],
    waitForIdle = undefined as ((signal: AbortSignal) => Promise<void>) | undefined,
  } = {},
) {
  const started: string[] = []
  const printed: string[] = []
  let running = 0
  let maxRunning = 0
  await runSuite(suite, {
    jobs,
    repeatsFailed,
    waitForIdle,
    runsAlone: file => alone.includes(file),
    print: line => printed.push(line),
    async runFile(file, { report }) {
      started.push(file)
      maxRunning = Math.max(maxRunning, ++running)
      await setImmediate()
      running--
      const outcome = outcomes[file] ?? 'passed'
      if (outcome === 'killed') return false
      const status = outcome === 'unhandled error' ? 'passed' : outcome
      const assertionResults = [{ fullName: file, status, meta: { skipped: 'needs root' }, tags: ['extended'] }]
      const testResults = [{ name: file, status, assertionResults }]
      writeFileSync(report, JSON.stringify({ success: status !== 'failed', testResults }))
      return outcome === 'passed' || outcome === 'skipped'
    },
  })
  return { started, printed, maxRunning, ...summarizeSuite(suite, false) }
}

const listPassed = (suite: Suite) => describeWholeRun(suite, 'commit')?.files.map(({ passed }) => passed)

test('a second run takes only the files that were skipped or not reached, and counts all', async () => {
  const suite = newSuite()

  const first = await run({ ...suite, files: ['test/a', 'test/b'] }, { 'test/b': 'skipped' })
  expect(listPassed(suite)).toBeUndefined()
  const second = await run(suite)

  expect(first.lines).toEqual(['skipped 1: needs root', '1 passed, 0 failed, 1 skipped'])
  expect(second).toMatchObject({ started: ['test/b', 'test/c'], good: true, lines: ['3 passed, 0 failed, 0 skipped'] })
  expect(second.printed).toEqual(suite.files.map(file => expect.stringMatching(`^passed +[\\d.]+ min ${file}$`)))
  expect(listPassed(suite)).toEqual([true, true, true])
})

test('while the processors are idle, one more job takes the shortest file', async () => {
  const whenBusy = (signal: AbortSignal) => once(signal, 'abort').then(() => {})

  expect(await run(newSuite(), {}, { waitForIdle: async () => {} })).toMatchObject({
    started: ['test/a', 'test/c', 'test/b'],
    maxRunning: 2,
  })
  expect(await run(newSuite(), {}, { waitForIdle: whenBusy })).toMatchObject({ maxRunning: 1, good: true })
})

test('no file runs beside one that must be alone', async () => {
  expect(await run(newSuite(), {}, { jobs: 2, alone: ['test/b', 'test/c'] })).toMatchObject({
    started: ['test/b', 'test/c', 'test/a'],
    maxRunning: 1,
  })
})

test('a file that has failed is not tried again', async () => {
  const suite = newSuite()
  await run(suite, { 'test/b': 'failed' })

  expect(await run(suite)).toMatchObject({
    started: [],
    good: false,
    lines: ['failed: test/b', '2 passed, 1 failed, 0 skipped'],
  })
})

test.each([
  ['on request', 7],
  ['with another seed', 8],
])('a failure spoils the run, although the file then passes %s', async (_, seed) => {
  const suite = newSuite()
  await run(suite, { 'test/b': 'failed' })

  const { started, good, printed } = await run({ ...suite, seed }, {}, { repeatsFailed: true })

  expect(started).toContain('test/b')
  expect(printed).toContainEqual(expect.stringMatching(/^passed.*test.b\n {2}it has failed before, see /))
  expect([good, listPassed({ ...suite, seed })]).toEqual([false, [true, false, true]])
})

test.each(['killed', 'unhandled error'] as const)('a file fails although none of its tests did: %s', async outcome => {
  const suite = newSuite()
  await run(suite, { 'test/b': 'skipped' })

  const { good, lines } = await run(suite, { 'test/b': outcome })

  expect([good, lines.at(-1)]).toEqual([false, expect.stringContaining('1 failed, 0 skipped')])
  expect(listPassed(suite)).toEqual([true, false, true])
})

test('a file with a skipped test has not passed', async () => {
  const suite = newSuite()
  await run(suite, { 'test/c': 'skipped' })

  expect(listPassed(suite)).toEqual([true, true, false])
})

test.each([1, 2])('%i at a time, each file once', async jobs => {
  expect(await run(newSuite(), {}, { jobs })).toMatchObject({
    started: ['test/a', 'test/b', 'test/c'],
    maxRunning: jobs,
  })
})
