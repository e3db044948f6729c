// The record of the extended suite's last whole run, and when it no longer vouches for a checkout.
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { notInstalled, unless } from '../../utils/needs.ts'
import { scratch } from '../../utils/scratch.ts'
import { describeWholeRun, findReasonToRunAgain, type LastRun, lastRunPath, sortLongestFirst } from './last-run.ts'
import { clearResult, saveResult } from './results.ts'

const lastRun: LastRun = {
  commit: 'a'.repeat(40),
  seed: 7,
  minutes: 13,
  files: [
    { path: 'a', seconds: 120, passed: true },
    { path: 'b', seconds: 600, passed: true },
    { path: 'c', seconds: 180, passed: true },
  ],
}

test('files that run side by side count once, and the break of an interrupted run does not count', () => {
  const suite = { files: ['b', 'a', 'c'], folder: scratch(), seed: 7 }
  for (const [file, start, end] of [
    ['b', 0, 10],
    ['a', 1, 3],
    ['c', 60, 63],
  ] as const) {
    clearResult(suite, file)
    saveResult(suite, file, { status: 'passed', startMs: start * 60_000, endMs: end * 60_000 })
  }

  expect(describeWholeRun(suite, lastRun.commit)).toEqual(lastRun)
})

test('new files start first, and then the longest', () => {
  expect(sortLongestFirst(['a', 'b', 'new'], lastRun)).toEqual(['new', 'b', 'a'])
  expect(sortLongestFirst(['a', 'b'], undefined)).toEqual(['a', 'b'])
})

describe('before a release', unless(notInstalled(['git'])), () => {
  function openCheckout(changes: Partial<LastRun> = {}) {
    const folder = scratch()
    const git = (...args: string[]) =>
      execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.org', ...args], { cwd: folder })
    function write(path: string, text: string): void {
      mkdirSync(dirname(join(folder, path)), { recursive: true })
      writeFileSync(join(folder, path), text)
    }
    function commit(path: string, text: string): void {
      write(path, text)
      git('add', '.')
      git('commit', '-m', path)
    }
    git('init', '--quiet')
    commit('src/a.ts', 'tested')
    commit(lastRunPath, JSON.stringify({ ...lastRun, commit: String(git('rev-parse', 'HEAD')).trim(), ...changes }))
    return { folder, write, commit }
  }

  test('tests and documents may have changed since', () => {
    const { folder, commit } = openCheckout()
    commit('src/README.md', 'new')

    expect(findReasonToRunAgain(folder)).toBeUndefined()
  })

  test.each([
    ['commit', 'src/a.ts'],
    ['write', 'src/a.ts'],
    ['write', 'commands/new.ts'],
  ] as const)('the source may not: %s %s', (change, path) => {
    const checkout = openCheckout()
    checkout[change](path, 'not tested')

    expect(findReasonToRunAgain(checkout.folder)).toContain('the source has changed')
  })

  test('a failed run, an unknown commit and no run at all vouch for nothing', () => {
    const failed = { files: [{ path: 'a', seconds: 1, passed: false }] }

    expect(findReasonToRunAgain(openCheckout(failed).folder)).toContain('did not pass')
    expect(findReasonToRunAgain(openCheckout({ commit: lastRun.commit }).folder)).toContain('which this checkout lacks')
    expect(findReasonToRunAgain(scratch())).toContain('no whole run')
  })
})
