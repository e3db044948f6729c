// Tables: what does not fit wraps within its column, and colours take no room.
import { expect, test } from 'vitest'
import { formatTable } from '../../../../src/base/text/table.ts'
import { colourize, escapeControlCharacters } from '../../../../src/base/text/terminal.ts'

test('a long cell wraps within its column, and a word longer than that is broken, not lost', () => {
  const digest = 'ab'.repeat(32)

  const lines = formatTable(
    ['', 'check', 'seen'],
    [['FAILED', 'backup', `SHA-256 ${digest} of the object`]],
    [9, 20],
    false,
  ).split('\n')

  expect(lines.slice(0, 2)).toEqual(['          check                seen', 'FAILED    backup               SHA-256'])
  expect(lines.every(line => line.length <= 80)).toBe(true)
  expect(lines.join('').replaceAll(/\s/g, '')).toContain(`${digest}oftheobject`)
})

test('coloured cells end in their colour and keep the columns in line', () => {
  const rows = [
    [colourize.green('healthy', true), 'one'],
    [colourize.red('FAILED', true), 'two'],
  ]

  expect(escapeControlCharacters(formatTable(['', 'check'], rows, [9], true)).split('\n')).toEqual([
    '\u001b[1m\u001b[22m          \u001b[1mcheck\u001b[22m',
    '\u001b[32mhealthy\u001b[39m   one',
    '\u001b[31mFAILED\u001b[39m    two',
  ])
})
