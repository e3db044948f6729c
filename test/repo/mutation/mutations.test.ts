// Only a failed test counts as the kill of a mutation.
import { expect, test } from 'vitest'
import { mutations } from './mutations.ts'
import { parseTestResult } from './report.ts'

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
