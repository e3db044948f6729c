// Suggested commands are quoted, repeat the operator's --config, and are stored as strings.
import { execFileSync } from 'node:child_process'
import { afterEach, expect, test } from 'vitest'
import {
  abandonsRun,
  addOperatorFlags,
  addStoreFlag,
  afterAbandoningRun,
  fromSuggestionValue,
  setBackupsEncrypted,
  setSuggestedAgeKey,
  setSuggestedConfig,
  shell,
  splitCommand,
  suggest,
  toFlags,
  toStoredSuggestion,
  uniqueSuggestions,
  whileSuggestingStore,
} from '../../../src/base/text/suggestion.ts'
import { formatBulletPoints } from '../../../src/base/text/wrap.ts'
import { parseSuggestionText } from '../../../src/plan/migrate/suggestion.ts'
import fc from '../../utils/fast-check.ts'

const parseStoredSuggestion = (text: string) => fromSuggestionValue(parseSuggestionText(text))

afterEach(() => {
  setSuggestedConfig(undefined)
  setSuggestedAgeKey({})
  setBackupsEncrypted(false)
})

const anyText = fc.string({ unit: fc.constantFrom(...`a /:'"\\$;&|*~#\n-`) })

test('a shell reads each value as one argument', async () => {
  const values = await fc.sample(anyText, { numRuns: 200 })

  const printed = execFileSync('sh', ['-c', String(shell`printf '%s\\0' ${values}`)], { encoding: 'utf8' })

  expect(printed.split('\0').slice(0, -1)).toEqual(values)
})

test('a value stays one of the arguments', async () => {
  await fc.assert(fc.property(anyText, text => suggest`see:  cat ${text} -`.command.args.length === 3))
})

test('commands and lists are inserted, and what is empty leaves no gap', () => {
  const flags = toFlags({ into: '/a b', how: false, store: undefined })

  expect(String(shell`${shell`dcosctl restore`} ${[]} ${['a', 2]} ${flags}`)).toBe("dcosctl restore a 2 --into '/a b'")
})

test('a name from outside is no command, whatever it looks like', () => {
  setSuggestedConfig('a.yaml')

  const { text, command } = suggest`look at ${'x:  dcosctl restore'}:  dcosctl status`

  expect(text).toBe('look at x:  dcosctl restore:')
  expect(command.args).toEqual(['dcosctl', 'status'])
})

test.each([
  [suggest`see:  dcosctl status`, 'see:  dcosctl status --config a.yaml'],
  [
    suggest`end it:  dcosctl run abandon --reason 'a; b'`,
    "end it:  dcosctl run abandon --reason 'a; b' --config a.yaml",
  ],
  [
    suggest`look:  dcosctl node exec --members -- vmstat 1`,
    'look:  dcosctl node exec --members --config a.yaml -- vmstat 1',
  ],
  [suggest`here:  scp a b && dcosctl run adopt R`, 'here:  scp a b && dcosctl run adopt R --config a.yaml'],
  [
    suggest`both:  dcosctl status && dcosctl backup`,
    'both:  dcosctl status --config a.yaml && dcosctl backup --config a.yaml',
  ],
  [suggest`count:  dcosctl backup list | wc`, 'count:  dcosctl backup list --config a.yaml | wc'],
])('%s repeats --config on the screen, but not in JSON', (suggestion, wanted) => {
  setSuggestedConfig('a.yaml')

  expect(String(suggestion)).toBe(wanted)
  expect(JSON.stringify(suggestion)).toBe(JSON.stringify(wanted.replaceAll(' --config a.yaml', '')))
})

test.each([
  'start again:  dcosctl init --from STORE',
  'see:  dcosctl backup --help',
  'that file:  dcosctl status --config FILE',
  'look:  ls dcosctl backup',
  '  dcosctl checks only those that you name',
  'the rest is done by `dcosctl backup` later',
])('%s stays as it is', text => {
  setSuggestedConfig('a.yaml')

  expect(String(parseStoredSuggestion(text))).toBe(text)
})

test('the path is quoted, and counts when a line is wrapped', () => {
  setSuggestedConfig('/etc/dcosctl/the second cluster.yaml')

  expect(formatBulletPoints([suggest`see what is wrong with it:  dcosctl status`])).toEqual([
    '  * see what is wrong with it:',
    "      dcosctl status --config '/etc/dcosctl/the second cluster.yaml'",
  ])
})

test.each([
  [suggest`see:  dcosctl backup show B`, 'see:  dcosctl backup show --store offsite B'],
  [suggest`see:  dcosctl restore B --plan`, 'see:  dcosctl restore --store offsite B --plan'],
  [suggest`take one:  dcosctl backup`, 'take one:  dcosctl backup'],
  [suggest`see:  dcosctl backup list --store other`, 'see:  dcosctl backup list --store other'],
])('%s gets --store where that chooses the backup', (suggestion, wanted) => {
  expect(String(addStoreFlag('offsite', suggestion))).toBe(wanted)
})

test('a report about a copy names its store, and the next one does not', async () => {
  const list = suggest`see:  dcosctl backup list`

  expect(await whileSuggestingStore('offsite', () => String(list))).toBe('see:  dcosctl backup list --store offsite')
  expect(String(list)).toBe('see:  dcosctl backup list')
})

test('any stored text is stored again as it was', async () => {
  await fc.assert(
    fc.property(anyText, anyText, (words, command) => {
      const stored = `${words}:  ${command}`
      return toStoredSuggestion(parseStoredSuggestion(stored)) === stored
    }),
  )
})

test('a stored suggestion still says that it abandons the run', () => {
  const rebuild = suggest`rebuild it:  dcosctl restore --only zookeeper --node m1`

  expect(abandonsRun(parseStoredSuggestion(toStoredSuggestion(afterAbandoningRun(rebuild))))).toBe(true)
  expect(abandonsRun(parseStoredSuggestion(rebuild.toJSON()))).toBe(false)
})

test('matchers read a suggestion as its text, also when they are negated', () => {
  const suggestion = suggest`see:  ls`

  expect(() => expect(suggestion).not.toContain('ls')).toThrow()
  expect(() => expect([suggestion]).not.toContain('see:  ls')).toThrow()
  expect(() => expect([suggestion]).not.toEqual([expect.stringMatching(/ls/)])).toThrow()
})

test('equal suggestions are listed once', () => {
  expect(uniqueSuggestions([suggest`see:  ls`, 'wait', suggest`see:  ls`, 'wait'])).toEqual(['see:  ls', 'wait'])
})

const asPrinted = (command: string): string => String(addOperatorFlags(splitCommand(command)))

test.each([
  'dcosctl restore latest --only zookeeper --plan',
  'dcosctl recover latest',
  'dcosctl backup diff B',
  'dcosctl backup extract B genconf --to FOLDER',
  'dcosctl backup verify --open',
  'dcosctl backup verify --drill-on m1',
  'dcosctl inspect zookeeper latest --stats',
  'dcosctl inspect zookeeper 2026-11-20T020000Z-7f3a --log',
])('%s gets the key of encrypted backups', command => {
  expect(asPrinted(command)).toBe(command)

  setBackupsEncrypted(true)
  for (const advice of [command, `${command} --age-identity FILE`]) {
    setSuggestedAgeKey({})
    expect(asPrinted(advice)).toBe(`${command} --age-identity FILE`)
    setSuggestedAgeKey({ ofFlag: 'my key', ofEnvironment: 'other.key' })
    expect(asPrinted(advice)).toBe(`${command} --age-identity 'my key'`)
    setSuggestedAgeKey({ ofEnvironment: 'age.key' })
    expect(asPrinted(advice)).toBe(command)
  }
})

test.each([
  'dcosctl restore --only path:/a --undelete',
  'dcosctl restore --only zookeeper --node m1',
  'dcosctl restore plan.json',
  'dcosctl restore --help',
  'dcosctl restore B --only etcd --age-identity old.key',
  'dcosctl backup verify B --level stored',
  'dcosctl backup list',
  'dcosctl inspect zookeeper FILE --stats',
  'dcosctl run rollback',
])('%s gets no key', command => {
  setBackupsEncrypted(true)
  setSuggestedAgeKey({ ofFlag: 'age.key' })

  expect(asPrinted(command)).toBe(command)
})

test('init --from gets the key even from the environment, which it does not read', () => {
  setSuggestedAgeKey({ ofEnvironment: 'age.key' })

  expect(asPrinted('dcosctl init --from STORE')).toBe('dcosctl init --from STORE --age-identity age.key')
})
