// The order in which slow files run, and what counts as their result.
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { scratch } from '../../utils/scratch.ts'
import { readStatus, summarizeRuns } from './run-file.ts'
import { runFiles, sortLongestFirst } from './suite.ts'

const filesOf = (paths: string, alone = '') => paths.split(' ').map(path => ({ path, runsAlone: alone.includes(path) }))
const pathsOf = (files: readonly { path: string }[]) => files.map(({ path }) => path).join(' ')

async function run(jobs: number, alone = '', waitForIdle?: (signal: AbortSignal) => Promise<void>) {
  const started: string[] = []
  let running = 0
  let maxRunning = 0
  await runFiles(filesOf('a b c', alone), {
    jobs,
    waitForIdle,
    async run({ path }) {
      started.push(path)
      maxRunning = Math.max(maxRunning, ++running)
      await setImmediate()
      running--
    },
  })
  return { started: started.join(' '), maxRunning }
}

test.each([1, 2])('%i at a time, each file once', async jobs => {
  expect(await run(jobs)).toEqual({ started: 'a b c', maxRunning: jobs })
})

test('while the processors are idle, one more job takes the shortest file', async () => {
  const whenBusy = (signal: AbortSignal) => once(signal, 'abort').then(() => {})

  expect(await run(1, '', async () => {})).toEqual({ started: 'a c b', maxRunning: 2 })
  expect(await run(1, '', whenBusy)).toEqual({ started: 'a b c', maxRunning: 1 })
})

test('no file runs beside one that must be alone', async () => {
  expect(await run(2, 'b c')).toEqual({ started: 'b c a', maxRunning: 1 })
})

const durations = { a: 120, b: 600 }

test('new files start first, and then the longest', () => {
  expect(pathsOf(sortLongestFirst(filesOf('a b new'), durations))).toBe('new b a')
})

function writeReport(...tests: readonly (readonly [status: string, ...tags: string[]])[]): string {
  const report = join(scratch(), 'report.json')
  const assertionResults = tests.map(([status, ...tags]) => ({ fullName: 'x', status, meta: {}, tags }))
  const testResults = [{ name: 'a', status: 'passed', assertionResults }]
  writeFileSync(report, JSON.stringify({ success: true, testResults }))
  return report
}

test('a file with a skipped test has not passed, unless that test was not asked for', () => {
  const passed = ['passed', 'extended'] as const
  const ofCi = writeReport(passed, ['skipped'])

  expect(readStatus(true, writeReport(passed, ['skipped', 'extended']))).toBe('skipped')
  expect(readStatus(true, writeReport(passed, ['skipped', 'extended', 'endurance']))).toBe('passed')
  expect(readStatus(true, ofCi)).toBe('passed')
})

test.each([
  ['it was killed before its report', () => join(scratch(), 'none.json')],
  ['vitest met an unhandled error', () => writeReport(['passed', 'extended'])],
])('a file fails although none of its tests did: %s', (_, makeReport) => {
  const report = makeReport()
  const status = readStatus(false, report)

  expect(status).toBe('failed')
  expect(summarizeRuns([{ path: 'a', status, seconds: 1, report, log: '' }], false).good).toBe(false)
})
