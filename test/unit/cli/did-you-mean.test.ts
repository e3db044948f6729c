// What is suggested to somebody who mistyped a command or a flag.
import { expect, test } from 'vitest'
import { findClosestWord } from '../../../src/base/text/closest-word.ts'
import { unknownCommandError } from '../../../src/cli/did-you-mean.ts'

test.each([
  ['inti', 'init'],
  ['statsu', 'status'],
  ['upgrad', 'upgrade'],
  ['xyzzy', undefined],
  ['a', undefined],
])('for "%s" it is %s', (typed, meant) => {
  expect(findClosestWord(typed, ['init', 'status', 'upgrade', 'restore', 'check'])).toBe(meant)
})

test('commands of a topic are suggested whole, and the topic itself', () => {
  const ids = ['init', 'backup', 'backup:list', 'run:show']

  expect(unknownCommandError(['backup', 'lsit'], ids).next).toContain('did you mean this?  dcosctl backup list')
  expect(unknownCommandError(['rnu'], ids).next).toContain('did you mean this?  dcosctl run')
})
