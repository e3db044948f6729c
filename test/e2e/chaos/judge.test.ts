// That a chaos run can fail: each rule, broken by an ending that a command had or could have.
import { expect, test } from 'vitest'
import { broken, type Told } from './judge.ts'

const nodes = ['m1', 'm2', 'm3', 'a1']

const told = (ending: Partial<Told>): Told => ({
  args: ['upgrade', '--plan'],
  exit: 10,
  stdout: '',
  took: 20,
  within: 300,
  stderr: `Error: ZooKeeper on m2 has no quorum
Nothing was changed.
Code: REFUSED (exit 10)
Try this:
  * dcosctl check zookeeper-quorum
`,
  ...ending,
})

test('an ending that names node and next step keeps all rules', () => {
  expect(broken(told({}), nodes)).toEqual([])
})

test.each<[string, Partial<Told>, string]>([
  [
    'an internal error',
    {
      exit: 1,
      stderr: `Error: Internal error: srvr: the server closed the connection without an answer
Code: BUG (exit 1)
Try this:
  * this is a bug in dcosctl; for details, run the command again with:  DCOSCTL_DEBUG=1
`,
    },
    'an internal error',
  ],
  ['a stack trace', { stderr: 'Error: m1\n    at survey (src/survey.ts:3:1)\nTry this:\n  * wait\n' }, 'a stack trace'],
  ['a warning of Node', { exit: 0, stderr: 'MaxListenersExceededWarning: a leak\n' }, 'a warning of Node'],
  ['a warning with its process', { exit: 0, stderr: '(node:7) Warning: a leak\n' }, 'a warning of Node'],
  ['a pause of what only reads', { exit: 21 }, 'exit 21'],
  ['a command that was killed', { exit: 137 }, 'exit 137'],
  ['a late end', { took: 301 }, 'it took 301 s and may take 300 s'],
  [
    'half a JSON document',
    { exit: 0, args: ['status', '--json'], stdout: '{"cluster":' },
    'what it printed is not JSON',
  ],
  [
    'an error that names nobody',
    { stderr: 'Error: the connection was closed\nTry this:\n  * wait\n' },
    'it names no node, service, run or backup',
  ],
  ['an error without advice', { stderr: 'Error: m2 is down\n' }, 'it names no next step'],
])('%s breaks a rule', (_what, ending, wrong) => {
  expect(broken(told(ending), nodes)).toContain(wrong)
})

test('a refusal may be about a backup instead of a node', () => {
  const stderr =
    'Error: 2026-12-22T211033Z-5e57 was taken from DC/OS 2.1.1.\nTry this:\n  * see all:  dcosctl backup list\n'

  expect(broken(told({ exit: 10, stderr }), nodes)).toEqual([])
})

test('a warning of dcosctl itself breaks no rule', () => {
  expect(broken(told({ exit: 0, stderr: 'Warning: m2 is down: its replicated log is missing\n' }), nodes)).toEqual([])
})

test('an upgrade may pause, and what is skipped has nothing to say', () => {
  expect(broken(told({ args: ['run', 'resume'], exit: 24 }), nodes)).toEqual([])
  expect(broken(told({ args: ['backup'], exit: 5, stderr: '' }), nodes)).toEqual([])
})
