import { expect, test } from 'vitest'
import { moveGlobalFlags } from '../../../bin/global-flags.js'

test.each([
  ['--config prod.yaml status', 'status --config prod.yaml'],
  ['--json --verbose --config=a.yaml backup list', 'backup list --json --verbose --config=a.yaml'],
  ['--json restore latest --only zookeeper', 'restore latest --json --only zookeeper'],
  ['--config a.yaml node exec m1 -- ls --json', 'node exec m1 --config a.yaml -- ls --json'],
  ['status --json', 'status --json'],
  ['--version', '--version'],
  ['--config', '--config'],
])('%s is run as %s', (typed, run) => {
  expect(moveGlobalFlags(typed.split(' ')).join(' ')).toBe(run)
})
