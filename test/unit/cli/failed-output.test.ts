// What the program does when stdout or stderr can't be written.
// @module-tag heavy

import { spawnSync } from 'node:child_process'
import { describe, expect, test } from 'vitest'
import { launcher } from '../../utils/launcher.ts'
import { scratch } from '../../utils/scratch.ts'
import { fixture } from '../formats/zookeeper/fixtures.ts'

/** Runs a line of bash in which `"$@"` is dcosctl with these arguments. Descriptor 7 is a pipe without a reader. */
function runInShell(line: string, args: readonly string[]) {
  const script = `set -o pipefail; mkfifo pipe; exec 6<>pipe 7>pipe 6<&-; ${line}`
  const { status, stderr } = spawnSync('bash', ['-c', script, 'bash', launcher, ...args], {
    cwd: scratch(),
    encoding: 'utf8',
  })
  return { status, stderr }
}

const large = ['inspect', 'zookeeper', fixture('3.4.14-stopped'), '--json']
const mistaken = ['check', '--json', '--config', 'missing.yaml']
const healthy = { version: ['--version'], help: ['backup', '--help'], 'a large answer': large }

describe.each(Object.entries(healthy))('%s', (_, args) => {
  test('exits with 0 if its reader has enough', () => {
    expect(runInShell('"$@" >&7', args)).toEqual({ status: 0, stderr: '' })
  })

  test.each([
    ['ENOSPC', '>/dev/full'],
    ['EBADF', '1</dev/null'],
  ])('exits with 1 after %s, and says why without a stack trace', (code, redirection) => {
    const { status, stderr } = runInShell(`"$@" ${redirection}`, args)

    expect(stderr).toMatch(new RegExp(`^Error: The output is incomplete: ${code}.*\n.*\n$`))
    expect(status).toBe(1)
  })
})

test('a file that takes only the beginning of the last write is noticed', () => {
  // As on a disk that fills up, the write is short and reports no error.
  const { status, stderr } = runInShell('ulimit -f 1; "$@" >out', ['backup', '--help'])

  expect(stderr).toContain('The output is incomplete: EFBIG')
  expect(status).toBe(1)
})

test.each(['>&7', '2>&7', '>&7 2>&7', '>/dev/full', '2>/dev/full', '&>/dev/full', '1</dev/null', '2</dev/null'])(
  'a command that fails keeps its exit code with %s',
  redirection => {
    const { status, stderr } = runInShell(`"$@" ${redirection}`, mistaken)

    expect(stderr).not.toMatch(/^\s+at /m)
    expect(status).toBe(2)
  },
)
