// The list of mutations still fits the source, and only a failed test counts as a kill.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { applyMutation } from './mutation.ts'
import { mutations } from './mutations.ts'
import { parseTestResult } from './report.ts'

const read = (path: string): string => readFileSync(join(import.meta.dirname, '../../..', path), 'utf8')

test.each(mutations)('$name finds its guard, and names tests that CI runs', mutation => {
  const source = read(mutation.file)

  expect(applyMutation(source, mutation)).not.toBe(source)
  expect(mutation.tests).not.toEqual([])
  for (const text of mutation.tests.map(read)) {
    expect(text.match(/(?<=@module-\w+ )(?!slow\b|heavy\b)\w+/g), 'tags that keep it out of CI').toBeNull()
    expect(text.includes(mutation.testTitle ?? ''), 'a test with that title').toBe(true)
  }
})

test('no two mutations have the same name', () => {
  expect(new Set(mutations.map(({ name }) => name)).size).toBe(mutations.length)
})

const failedWith = (message: string) => [{ title: 'a test', status: 'failed', failureMessages: [message] }]
const passed = [{ title: 'a test', status: 'passed', failureMessages: [] }]

test.each([
  ['a test that passes', 'passed', true, '', passed],
  ['a failed assertion', 'failed', false, '', failedWith('AssertionError: expected 1 to be 2')],
  ['a file that does not load', 'broken', false, 'Transform failed with 1 error', []],
  ['an import that fails in a test', 'broken', false, '', failedWith("Error: Cannot find module './gone.ts'")],
  ['a mistyped name', 'broken', false, '', failedWith('ReferenceError: flase is not defined')],
  ['a test that hangs', 'broken', false, '', failedWith('Error: Test timed out in 600000ms.')],
  ['an error outside of the tests', 'broken', false, '', passed],
  ['nothing but skipped tests', 'broken', true, '', [{ title: 'a test', status: 'skipped' }]],
])('a run with %s is %s', (_, is, success, message, assertionResults) => {
  expect(parseTestResult({ success, testResults: [{ message, assertionResults }] })).toMatchObject({ is })
})
