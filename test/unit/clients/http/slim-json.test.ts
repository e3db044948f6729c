// Large answers are read in parts; what comes out is what JSON.parse and the schema would give.

import { expect, test } from 'vitest'
import { z } from 'zod'
import { parseJsonSelectively } from '../../../../src/clients/http/slim-json.ts'
import fc from '../../../utils/fast-check.ts'

const schema = z.object({
  cluster: z.string().optional(),
  slaves: z.array(z.object({ id: z.string(), more: z.unknown().optional() })),
  recovered: z.array(z.object({ id: z.string() })).default([]),
  any: z.unknown().optional(),
})

test('whatever the answer is: as if it had been parsed whole', async () => {
  const slave = fc.record({ id: fc.oneof(fc.string(), fc.integer()), more: fc.jsonValue(), other: fc.jsonValue() })
  const answer = fc.record(
    {
      cluster: fc.string(),
      slaves: fc.array(slave),
      recovered: fc.array(slave),
      any: fc.jsonValue(),
      x: fc.jsonValue(),
    },
    { requiredKeys: [] },
  )
  await fc.assert(
    fc.property(answer, fc.constantFrom(undefined, 1, '\t'), (value, indent) => {
      const text = JSON.stringify(value, undefined, indent)
      const { success, data } = parseJsonSelectively(Buffer.from(text), schema)
      expect({ success, data }).toEqual(
        (({ success, data }) => ({ success, data }))(schema.safeParse(JSON.parse(text))),
      )
    }),
  )
})

test('an answer that was cut off anywhere, or goes on behind its end, is no JSON', () => {
  const text = JSON.stringify({ x: ['}"'], slaves: [{ id: 'a\\"', more: { b: [1] } }, { id: 'b' }], cluster: 'é' })
  const bytes = Buffer.from(text)
  for (let length = 0; length < bytes.length; length++)
    expect(() => parseJsonSelectively(bytes.subarray(0, length), schema), `${length}`).toThrow(SyntaxError)
  expect(() => parseJsonSelectively(Buffer.from(`${text}]`), schema)).toThrow(SyntaxError)
  expect(parseJsonSelectively(Buffer.from(`\n${text}\n`), schema).data?.slaves).toHaveLength(2)
  expect(parseJsonSelectively(Buffer.from('[1]'), schema).success).toBe(false)
})
