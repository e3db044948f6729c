// The decoder of text files either loses nothing, or names the line.
import { expect, test } from 'vitest'
import { decodeText, encodeText } from '../../../../src/base/files/text-file.ts'
import { savedAs } from '../../../utils/encodings.ts'
import fc from '../../../utils/fast-check.ts'

test.each(Object.entries(savedAs))('%s is read, also with a real U+FFFD', (_, save) => {
  const text = 'München\r\n東京 🚀 \uFFFD\n'

  expect(decodeText(save(text))).toMatchObject({ text, problem: undefined })
})

test.each([
  ['Latin-1', Buffer.from('a\nb\nMünchen\n', 'latin1'), 3, 'not UTF-8'],
  ['Latin-1 after a real U+FFFD', Buffer.from([...Buffer.from('\uFFFD\n'), 0xef, 0x0a]), 1, 'not UTF-8'],
  ['a character that is cut off', Buffer.from('a\n東').subarray(0, -1), 2, 'not UTF-8'],
  ['UTF-16 that is cut off', savedAs['UTF-16LE']('a\nb').subarray(0, -1), 2, 'not UTF-16'],
  ['half a surrogate pair', savedAs['UTF-16BE']('a\n\ud83d\nb'), 2, 'not UTF-16'],
  ['UTF-16 without a byte-order mark', Buffer.from('a\n', 'utf16le'), 1, 'zero bytes'],
  ['UTF-32', Buffer.from([0xff, 0xfe, 0, 0, 0x61, 0, 0, 0]), 1, 'zero bytes'],
])('%s is named with its line', (_, bytes, line, message) => {
  expect(decodeText(bytes).problem).toEqual({ line, message: expect.stringContaining(message) })
})

test('bytes without a problem are encoded back exactly', async () => {
  const pieces = fc.constantFrom('efbbbf', 'fffe', 'feff', 'efbfbd', '61', '0a', 'c3bc', 'fc', '3dd8', '80de', '6100')
  await fc.assert(
    fc.property(fc.array(pieces, { maxLength: 6 }), hex => {
      const bytes = Buffer.from(hex.join(''), 'hex')
      const { text, encoding, problem } = decodeText(bytes)
      if (!problem) expect(encodeText(text, encoding)).toEqual(bytes)
    }),
    { numRuns: 1000 },
  )
})
