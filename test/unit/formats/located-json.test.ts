// The reader of JSON: the same values as JSON.parse, and a line for everything.

import { expect, test } from 'vitest'
import { parseJsonWithLocations } from '../../../src/formats/located-json.ts'
import { countWork } from '../../utils/count-work.ts'
import fc from '../../utils/fast-check.ts'

const mistakeIn = (text: string) => {
  const located = parseJsonWithLocations(text)
  return 'problems' in located ? located.problems : []
}

test('reads what JSON.parse reads, and finds each value again', async () => {
  await fc.assert(
    fc.property(fc.dictionary(fc.string(), fc.jsonValue()), value => {
      const text = JSON.stringify(value, null, 2)
      const located = parseJsonWithLocations(text)
      if ('problems' in located) throw new Error(located.problems[0]?.message)

      expect(located.value).toEqual(JSON.parse(text))
      for (const [name, inner] of Object.entries(value)) {
        const [range, named] = [located.rangeOf([name]), located.nameRangeOf([name])]
        expect(JSON.parse(text.slice(...(range ?? [])))).toEqual(JSON.parse(JSON.stringify(inner)))
        expect(JSON.parse(text.slice(...(named ?? [])))).toBe(name)
      }
    }),
  )
})

test('comments, a comma too many and a byte order mark are no mistakes', () => {
  const located = parseJsonWithLocations(
    '\uFEFF{ // one\n  "a": /* "b": */ "// no comment",\n  # two\n  "c": [1, 2,],\n}\n',
  )

  expect(located).toMatchObject({ value: { a: '// no comment', c: [1, 2] } })
  expect('problems' in located || located.lineOf(['c', 1, 'missing'])).toBe(4)
})

test('comments and last commas may stand wherever space may', async () => {
  const filler = fc.constantFrom('', ' ', '\n', '\u00a0', ' /* , */ ', ' // ]\n', ' # "\n')
  await fc.assert(
    fc.property(fc.jsonValue(), fc.iterator(filler, { minLength: Infinity }), (value, fillers) => {
      const lines = JSON.stringify(value, null, 1).split('\n')
      const withCommas = lines.map((line, at) => (/^ *[\]}]/.test(lines[at + 1] ?? '') ? `${line},` : line))
      const text = withCommas.map(line => `${line}${fillers.next().value}${fillers.next().value}`).join('')

      expect(parseJsonWithLocations(text)).toHaveProperty('value', JSON.parse(JSON.stringify(value)))
    }),
  )
})

test('finding every value of a large list and a large object takes linear work', async () => {
  const names = Array.from({ length: 5000 }, (_, at) => `name${at}`)
  const text = JSON.stringify({ list: names, object: Object.fromEntries(names.map(name => [name, 1])) }, null, 1)
  const located = parseJsonWithLocations(text)
  if ('problems' in located) throw new Error(located.problems[0]?.message)

  const { result, steps } = await countWork(() =>
    names.map((name, at) => [located.lineOf(['list', at]), located.lineOf(['object', name])]),
  )

  expect(result.at(-1)).toEqual([5002, 10_004])
  expect(steps).toBeLessThan(names.length * 1000)
})

test.each([
  ['{"a": 1, "\\u0061": 2}', 1, '"a" is there twice'],
  ['{\n  "a": 1\n  "b": 2\n}', 3, 'expected a comma or } in column 3'],
  ['{"a": NaN}', 1, 'expected a value in column 7'],
  ['{"a": 1, "a": 2}', 1, '"a" is there twice'],
  ['{"a": "x\n}', 1, 'a closing quote is missing'],
  ['{"a": [1', 1, 'the file ends where a comma or ] is missing'],
  ['{"a": 1}\n{"b": 1}', 2, 'expected the end of the file in column 1'],
  ['['.repeat(1_000_000), 1, 'there are more than 200 levels of brackets'],
  ['', 1, 'it is empty'],
  ['[1,', 1, 'the file ends where a value is missing'],
])('%.20s… is refused with a line and a reason', (text, line, message) => {
  expect(mistakeIn(text)).toEqual([{ line, message }])
})
