import { expect, test } from 'vitest'
import { parseEnvironmentFile } from '../../../../src/formats/systemd/environment-file.ts'
import { parseShownUnits } from '../../../../src/formats/systemd/show.ts'
import fc from '../../../utils/fast-check.ts'
import { runWithinHangLimit } from '../../../utils/hang-limit.ts'

const parse = (text: string, version = 252) => Object.fromEntries(parseEnvironmentFile(text, version))

test.each([
  [' A = x y \r\nB=\n', { A: 'x y', B: '' }],
  ['# A=1\n;B=2\nexport C=3\nD\n', {}],
  ['A=1 # no comment', { A: '1 # no comment' }],
  [`A='x;y' "z"\nB=[{"a":1}]`, { A: 'x;yz', B: '[{"a":1}]' }],
  ['A=x\\\ny\\ ', { A: 'xy ' }],
  ['A="x\nB=2\n', { A: 'x\nB=2\n' }],
  ['A=1\nA=2', { A: '2' }],
])('%j is read as systemd reads it', (text, variables) => {
  expect(parse(text)).toEqual(variables)
})

test('a backslash in quotes escapes any character only in old versions', () => {
  const text = `A='x\\y'\nB="x\\y\\""\nC='x\\'`

  expect(parse(text)).toEqual({ A: 'x\\y', B: 'x\\y"', C: 'x\\' })
  expect(parse(text, 219)).toEqual({ A: 'xy', B: 'xy"', C: "x'" })
})

test('any text is read, and none takes long', async () => {
  const text = fc.string({ unit: fc.constantFrom(...'A= \t\n\r\\"\'#;x') })
  await fc.assert(fc.property(text, each => parseEnvironmentFile(each, 219).every(([name]) => /^\w+$/.test(name))))
  for (const piece of ['A ', ' ', '" ', "''", '\\', 'A=\n'])
    expect(runWithinHangLimit(() => parseEnvironmentFile(`A=${piece.repeat(200_000)}`, 252))).not.toHaveLength(0)
})

test('the variables of a unit are read with and without the quotes of newer versions', () => {
  const read = (line: string) => parseShownUnits(`Id=a.service\nEnvironment=${line}\n`)[0]?.environment

  const expected = [
    ['A', 'x y'],
    ['B', '2'],
  ]
  expect([read('"A=x y" B=2'), read('A=x y B=2')]).toEqual([expected, expected])
})
