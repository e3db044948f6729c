// Advice repeats the --config that the operator gave.
import { afterEach, expect, test } from 'vitest'
import { addConfigFlagToHints, setConfigFlagForHints } from '../../../src/base/text/config-flag.ts'
import { formatBulletPoints } from '../../../src/base/text/wrap.ts'

const topics = ['backup', 'init', 'node', 'run', 'status']
afterEach(() => setConfigFlagForHints(undefined, []))

test.each([
  ['see:  dcosctl status', 'see:  dcosctl status --config a.yaml'],
  ['See why:  dcosctl status.', 'See why:  dcosctl status --config a.yaml.'],
  ["end it:  dcosctl run abandon --reason 'a; b'", "end it:  dcosctl run abandon --reason 'a; b' --config a.yaml"],
  ['look:  dcosctl node exec --members -- vmstat 1', 'look:  dcosctl node exec --members --config a.yaml -- vmstat 1'],
  ['here:  scp a b && dcosctl run adopt R', 'here:  scp a b && dcosctl run adopt R --config a.yaml'],
  ['a:  dcosctl status; b:  dcosctl backup', 'a:  dcosctl status --config a.yaml; b:  dcosctl backup --config a.yaml'],
  ['count:  dcosctl backup list | wc', 'count:  dcosctl backup list --config a.yaml | wc'],
])('%s', async (advice, wanted) => {
  await setConfigFlagForHints('a.yaml', topics)

  expect(addConfigFlagToHints(advice)).toBe(wanted)
  expect(addConfigFlagToHints(wanted)).toBe(wanted)
})

test.each([
  'start again:  dcosctl init --from STORE',
  'see:  dcosctl backup --help',
  'that file:  dcosctl status --config FILE',
  '  dcosctl checks only those that you name',
  'the rest is done by `dcosctl backup` later',
])('%s stays as it is', async text => {
  await setConfigFlagForHints('a.yaml', topics)

  expect(addConfigFlagToHints(text)).toBe(text)
})

test('the path is quoted, and counts when a line is wrapped', async () => {
  await setConfigFlagForHints('/etc/dcosctl/the second cluster.yaml', topics)

  expect(formatBulletPoints(['see what is wrong with it:  dcosctl status'])).toEqual([
    '  * see what is wrong with it:',
    "      dcosctl status --config '/etc/dcosctl/the second cluster.yaml'",
  ])
})
