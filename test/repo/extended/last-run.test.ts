// When a file of the extended suite counts as passed, and when it must run again.
// @module-tag slow
import { execFileSync } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { assert, describe, expect, test } from 'vitest'
import { notInstalled, unless } from '../../utils/needs.ts'
import { scratch } from '../../utils/scratch.ts'
import { findCleanCommit, listSlowFiles } from './checkout.ts'
import { beginRun, findReasonToRunAgain, judgeFiles, recordOutcome, seedOf } from './last-run.ts'

const [apps, recover] = ['test/e2e/apps/a.test.ts', 'test/e2e/recover/b.test.ts']
const tag = `// @module-tag ${'extended'}\n`

/** A repository whose two files have passed. */
function openCheckout() {
  const folder = scratch()
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=a', '-c', 'user.email=a@example.org', ...args], { cwd: folder })
  function write(path: string, text: string): void {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), text)
  }
  function commit(path?: string, text = 'changed'): void {
    if (path) write(path, text)
    git('add', '.')
    git('commit', '--allow-empty', '-m', 'a change')
  }
  function record(path: string, hasPassed: boolean, more = {}): void {
    const head = findCleanCommit(folder)
    assert(head)
    recordOutcome(folder, { path, imports: [] }, { hasPassed, commit: head, seed: 800, seconds: 1, ...more })
  }
  const listStatuses = () => listSlowFiles(folder).map(file => judgeFiles(folder)(file).status)
  git('init', '--quiet')
  for (const path of [apps, recover, 'test/repo/extended/run.ts']) write(path, tag)
  commit('package.json', '{ "version": "0.8.0" }')
  beginRun(folder)
  for (const path of [apps, recover]) record(path, true)
  return { folder, write, commit, record, listStatuses }
}

test('each version has its own seed', () => {
  expect(['0.8.0', '0.8.1', '1.0.0-rc.1'].map(seedOf)).toEqual([800, 801, 10_000])
})

describe('a file that has passed', unless(notInstalled(['git'])), () => {
  test('stays so while other topics and documents change', () => {
    const { folder, commit } = openCheckout()
    commit('src/operations/apps/README.md')
    commit('src/schedule/cron.ts')

    expect(findReasonToRunAgain(folder)).toBeUndefined()
  })

  test.each([
    ['commit', 'src/operations/apps/apply.ts'],
    ['write', 'src/operations/apps/apply.ts'],
    ['commit', apps],
  ] as const)('is due again, and no other file is: %s %s', (change, path) => {
    const checkout = openCheckout()
    checkout[change](path, `${tag}changed`)

    expect(checkout.listStatuses()).toEqual(['due', 'passed'])
    expect(findReasonToRunAgain(checkout.folder)).toContain('in 1 of its files')
  })

  test('is due in a new run, in a new version, and if its commit is unknown', () => {
    const [again, newer, unknown] = [openCheckout(), openCheckout(), openCheckout()]
    beginRun(again.folder)
    newer.commit('package.json', '{ "version": "0.9.0" }')
    unknown.record(apps, true, { commit: 'a'.repeat(40) })

    expect([again, newer, unknown].map(({ listStatuses }) => listStatuses().join())).toEqual([
      'due,due',
      'due,due',
      'due,passed',
    ])
    expect(findReasonToRunAgain(newer.folder)).toContain('has not begun its run for 0.9.0')
  })

  test('does not vouch for a new file', () => {
    const { folder, commit } = openCheckout()
    commit('test/e2e/apps/new.test.ts', tag)

    expect(findReasonToRunAgain(folder)).toContain('in 1 of its files')
  })
})

describe('a file that has failed', unless(notInstalled(['git'])), () => {
  test('stays so after a second try, a commit of the record, and a new run', () => {
    const { folder, commit, record, listStatuses } = openCheckout()
    record(apps, false, { seed: 1 })

    record(apps, true)
    commit()
    record(apps, true)
    expect(listStatuses()).toEqual(['failed', 'passed'])
    beginRun(folder)
    expect(listStatuses()).toEqual(['failed', 'due'])
  })

  test("is due after a fix, and passes only with the version's seed", () => {
    const { commit, record, listStatuses } = openCheckout()
    record(apps, false)
    commit('src/schedule/cron.ts')

    record(apps, true, { seed: 1 })
    expect(listStatuses()).toEqual(['due', 'passed'])
    record(apps, true)
    expect(listStatuses()).toEqual(['passed', 'passed'])
  })

  test('has no commit while the checkout has changes', () => {
    const { folder, write } = openCheckout()
    write('src/new.ts', '')

    expect(findCleanCommit(folder)).toBeUndefined()
  })
})
