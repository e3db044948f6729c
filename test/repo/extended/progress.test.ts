// A whole run of the extended suite goes on where it was interrupted.
import { expect, test } from 'vitest'
import { scratch } from '../../utils/scratch.ts'
import { seedOf } from './checkout.ts'
import { beginRun, endRun, listNotPassed, readProgress, recordResult } from './progress.ts'

const files = ['a', 'b', 'c', 'd'].map(path => ({ path }))

function openCheckout() {
  const folder = scratch()
  return {
    folder,
    record: (path: string, status: 'passed' | 'failed' | 'skipped') =>
      recordResult(folder, { path, status, seconds: 7 }),
    listLeft: () => listNotPassed(folder, files).map(({ path }) => path),
  }
}

test('a run goes on with the files that have failed, were skipped, or have not run', () => {
  const { folder, record, listLeft } = openCheckout()
  beginRun(folder)
  record('a', 'passed')
  record('b', 'failed')
  record('c', 'skipped')

  expect(listLeft()).toEqual(['b', 'c', 'd'])
})

test('the last result of a file counts, and a failure is remembered', () => {
  const { folder, record, listLeft } = openCheckout()
  beginRun(folder)
  record('a', 'passed')
  record('a', 'failed')
  record('b', 'failed')
  record('b', 'passed')

  expect(listLeft()).toEqual(['a', 'c', 'd'])
  expect(readProgress(folder).openRun?.failedOnce).toEqual(['a', 'b'])
})

test.each([endRun, beginRun])('after %o no pass counts, but the times stay', change => {
  const { folder, record, listLeft } = openCheckout()
  beginRun(folder)
  record('a', 'passed')
  change(folder)

  expect(listLeft()).toHaveLength(4)
  expect(readProgress(folder).seconds).toEqual({ a: 7 })
})

test('a pass from before a run does not count in it', () => {
  const { folder, record, listLeft } = openCheckout()
  record('a', 'passed')
  beginRun(folder)

  expect(listLeft()).toHaveLength(4)
})

test('each version has its own seed', () => {
  expect(['0.8.0', '0.8.1', '1.0.0-rc.1'].map(seedOf)).toEqual([800, 801, 10_000])
})
