// YAML loses no part of a value in silence, and its errors quote none.
import { describe, expect, test, vi } from 'vitest'
import { parseYamlDocumentsWithLocations, parseYamlWithLocations } from '../../../src/formats/located-text.ts'

describe.each([
  ['a definition', parseYamlDocumentsWithLocations],
  ['the cluster file', parseYamlWithLocations],
])('in %s', (_, parse) => {
  const parseValue = (value: string) => parse(`id: a\nkey: ${value}\n\nlast: b\n`)

  test.each(['!Hunter2', '!!Hunter2', '!', '!Hunter2 two', '! test -f Hunter2', '[a, !Hunter2 ]', '!Hunter2 # why'])(
    '%s is refused with its line, since the tag would be dropped',
    value => {
      expect(parseValue(value)).toEqual({
        problems: [{ line: 2, message: 'a value begins with !, which YAML takes for a tag; put the value in quotes' }],
      })
    },
  )

  test.each([
    ['"!Hunter2"', '!Hunter2'],
    ['Hunter2!', 'Hunter2!'],
    ['!!str 12', '12'],
    ['!!str', ''],
    ['!!int "12"', 12],
    ["!!python/unicode 'a'", 'a'],
    ['!unsafe "{{a}}"', '{{a}}'],
  ])('%s keeps its meaning', (value, key) => {
    expect(parseValue(value)).toMatchObject({ value: { key } })
  })

  test.each([
    '*Zq7',
    '!a!Zq7',
    '!Zq7!',
    '!<Zq7',
    '|Zq7',
    '>Zq7',
    '"\\UZq7aaaaa"',
    '"a"Zq7',
    '[a]Zq7',
    '!!omap [Zq7: 1, Zq7: 2]',
  ])('the error for %s names its line, and does not quote it', value => {
    const result = parseValue(value)

    expect(result).toMatchObject({ problems: expect.arrayContaining([{ line: 2, message: expect.any(String) }]) })
    expect(JSON.stringify(result)).not.toContain('Zq7')
  })

  test('the parser prints no warning of its own, which would quote the value', () => {
    const warn = vi.spyOn(process, 'emitWarning').mockReturnValue()

    parseValue('{{Zq7}}')

    expect(warn.mock.calls).toEqual([])
    warn.mockRestore()
  })
})
