// Words that people know from other tools.
// @module-tag slow
import { spawnSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { launcher } from '../../utils/launcher.ts'

test.each([
  ['-h', 0, 'START HERE'],
  ['help', 0, 'START HERE'],
  ['help backup list', 0, '$ dcosctl backup list'],
  ['upgrade -h', 0, '$ dcosctl upgrade'],
  ['version', 0, 'dcosctl/'],
  ['-v', 0, 'dcosctl/'],
  ['upgrade --dry-run', 2, 'did you mean --plan?'],
  ['run abandon', 2, 'This command needs --reason.'],
  ['node add', 2, 'This command needs HOST.\nNothing was changed.'],
  ['node exec m1 --config /nonexistent -- df -h', 2, 'There is no cluster file'],
])('dcosctl %s exits with %i and prints "%s"', (line, exit, text) => {
  const { status, stdout, stderr } = spawnSync(launcher, line.split(' '), { encoding: 'utf8' })

  expect(exit === 0 ? stdout : stderr).toContain(text)
  expect(status).toBe(exit)
})
