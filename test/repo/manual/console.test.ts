// Sessions in the manual are brought up to date without touching what is still true.
import { expect, test } from 'vitest'
import { commandsOf, withFreshOutput, withOutput } from './console.ts'

const page = (...output: readonly string[]) =>
  ['# Backups', '```console', '$ dcosctl backup list', ...output, '```', 'Text.', ''].join('\n')

test('the commands of a page are found', () => {
  expect(commandsOf(page('one') + page('two'))).toEqual(['dcosctl backup list', 'dcosctl backup list'])
})

test('an empty session takes all that was printed', () => {
  expect(withOutput(page(), 0, ['a', 'b'])).toBe(page('a', 'b'))
})

test('only the session that was asked for changes', () => {
  expect(withOutput(page('one') + page('two'), 1, ['three'])).toBe(page('one') + page('three'))
})

test('another time, size or name of a run is no change', () => {
  const before = page('2026-12-17T082604Z-099a  8 min  15.2 KiB  stored')
  expect(withOutput(before, 0, ['2027-01-01T000000Z-ffff  2 h   9 B       stored'])).toBe(before)
})

test('nor is a fraction of a second', () => {
  expect(withOutput(page('Done (1 s)'), 0, ['Done (0.1 s)'])).toBe(page('Done (1 s)'))
})

test('a new recording takes the new times, and leaves out the same lines', () => {
  expect(withFreshOutput(page('It took 8 min', '…'), 0, ['It took 2 h', 'x'])).toBe(page('It took 2 h', '…'))
})

test('nor is a line break that such a value has moved', () => {
  const before = page('It is 47', 's old.')
  expect(withOutput(before, 0, ['It is 9 s', 'old.'])).toBe(before)
})

test('a changed word is a change', () => {
  expect(withOutput(page('3 of 3 serve', 'well'), 0, ['3 of 3 serve', 'healthy'])).toBe(page('3 of 3 serve', 'healthy'))
})

test('lines left out stay out, and the rest is found again', () => {
  const before = page('Plan of lab', '…', 'Upgrade m1', 'Upgrade m2', '…', 'To know: it takes long')
  const printed = ['The plan of lab', 'x', 'y', 'Upgrade m1 now', 'Upgrade m2 now', 'z', 'To know: it takes an hour']
  expect(withOutput(before, 0, printed)).toBe(
    page('The plan of lab', '…', 'Upgrade m1 now', 'Upgrade m2 now', '…', 'To know: it takes an hour'),
  )
  expect(withOutput(page('Plan', '…'), 0, ['Plan', 'x', 'y'])).toBe(page('Plan', '…'))
  expect(withOutput(page('…', 'End'), 0, ['x', 'y', 'End'])).toBe(page('…', 'End'))
})
