// The last lines of bin/test say what was skipped and why, and no failure gets lost in them.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { optional } from '../utils/needs.ts'
import { scratch } from '../utils/scratch.ts'
import { summaryOf } from './summary.ts'

const one = (fullName: string, status: string, skipped?: string) => ({
  fullName,
  status,
  meta: skipped === undefined ? {} : { skipped },
})

function reportOf(tests: readonly object[], { file = 'passed', success = true } = {}): string {
  const path = join(scratch(), 'report.json')
  const testResults = [{ name: 'some.test.ts', status: file, assertionResults: tests }]
  writeFileSync(path, JSON.stringify({ success, testResults }))
  return path
}

const lab = 'the full lab needs root'

test('skipped tests are counted by reason, above the last line', () => {
  const paths = [
    reportOf([one('a', 'passed'), one('b', 'skipped', lab), one('c', 'skipped', 'not installed: age')]),
    reportOf([one('d', 'skipped', lab)]),
  ]

  expect(summaryOf(paths, { runsEverything: false })).toEqual({
    good: true,
    lines: [`skipped 2: ${lab}`, 'skipped 1: not installed: age', '1 passed, 0 failed, 3 skipped'],
  })
})

test('a test of an optional program may be skipped, except in CI', () => {
  const paths = [reportOf([one('a', 'passed'), one('b', 'skipped', optional('Mesos'))])]

  expect(summaryOf(paths, { runsEverything: true }).good).toBe(true)
  expect(summaryOf(paths, { runsEverything: true, withOptional: true }).good).toBe(false)
})

test('where everything can run, a skipped test is a failure', () => {
  const paths = [reportOf([one('a', 'passed'), one('b', 'skipped', lab)])]

  expect(summaryOf(paths, { runsEverything: true })).toMatchObject({
    good: false,
    lines: [
      'failed: skipped, although this machine can run it: b',
      `skipped 1: ${lab}`,
      '1 passed, 1 failed, 1 skipped',
    ],
  })
})

test('the extended suite counts only its own tests as skipped', () => {
  const others = [one('b', 'skipped'), { ...one('c', 'skipped'), tags: ['extended', 'endurance'] }]
  const paths = [reportOf([one('a', 'passed'), ...others, { ...one('d', 'skipped'), tags: ['extended'] }])]

  expect(summaryOf(paths, { runsEverything: false, suite: 'extended' }).lines.at(-1)).toBe(
    '1 passed, 0 failed, 1 skipped',
  )
})

test('tests of the extended suite are not counted as skipped', () => {
  const paths = [reportOf([one('a', 'passed'), { ...one('b', 'skipped'), tags: ['extended', 'slow'] }])]

  expect(summaryOf(paths, { runsEverything: true })).toEqual({
    good: true,
    lines: ['1 more run with: npm run test:extended, test:endurance', '1 passed, 0 failed, 0 skipped'],
  })
})

test('parts that were left out are named, with the command that runs them', () => {
  const paths = [reportOf([one('a', 'passed')])]

  expect(summaryOf(paths, { runsEverything: true, partsLeftOut: ['heavy', 'lab'] }).lines).toEqual([
    'not run, and not counted below: the heavy and lab tests. Run them too with: bin/test --all',
    '1 passed, 0 failed, 0 skipped',
  ])
})

test('a file that does not load, a run that breaks, and a report that was never written are failures', () => {
  const paths = [
    reportOf([one('a', 'passed'), one('b', 'failed')], { file: 'failed', success: false }),
    reportOf([], { file: 'failed', success: false }),
    reportOf([], { success: false }),
    '/nowhere/unit.json',
  ]

  expect(summaryOf(paths, { runsEverything: true }).lines).toEqual([
    'failed: no report was written: /nowhere/unit.json',
    'failed: b',
    'failed: some.test.ts',
    'failed: the test run itself: see its output above',
    '1 passed, 4 failed, 0 skipped',
  ])
})

test('a failed test is named with its error and its line', () => {
  const stack = [
    'AssertionError: expected 1 to be 2',
    '    at Proxy.toBe (file:///app/node_modules/vitest/dist/index.js:10:4)',
    '    at /app/test/a.test.ts:7:13',
  ]
  const path = reportOf([one('a', 'passed'), { ...one('b', 'failed'), failureMessages: [stack.join('\n')] }])

  expect(summaryOf([path], { runsEverything: true }).lines).toEqual([
    'failed: b\n  AssertionError: expected 1 to be 2\n  at /app/test/a.test.ts:7:13',
    '1 passed, 1 failed, 0 skipped',
  ])
})

test('a file that fails outside of its tests is named with its error', () => {
  const path = join(scratch(), 'report.json')
  const file = { name: 'a.test.ts', status: 'failed', message: 'ENOTEMPTY', assertionResults: [one('a', 'passed')] }
  writeFileSync(path, JSON.stringify({ success: false, testResults: [file] }))

  expect(summaryOf([path], { runsEverything: true }).lines).toEqual([
    'failed: a.test.ts: ENOTEMPTY',
    '1 passed, 1 failed, 0 skipped',
  ])
})
