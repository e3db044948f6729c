// Bytes that are decoded on their way to the store.
import { expect, test } from 'vitest'
import { decodeWhileCopying } from '../../../../src/backup/objects/object-source.ts'
import { readStreamToBuffer } from '../../../../src/store/bytes.ts'

async function* pieces(count: number, given: { count: number } = { count: 0 }) {
  for (; given.count < count; given.count++) yield Buffer.alloc(65_536, given.count)
}

test('they arrive as they came, and what is in them is known at their end', async () => {
  const { stream, result } = decodeWhileCopying(
    pieces(9),
    async copy => (await readStreamToBuffer(copy, 2 ** 20)).length,
  )

  expect((await readStreamToBuffer(stream, 2 ** 20)).equals(await readStreamToBuffer(pieces(9), 2 ** 20))).toBe(true)
  expect(result()).toBe(9 * 65_536)
})

test('nothing more is read once they turn out to be damaged', async () => {
  const given = { count: 0 }
  const { stream, result } = decodeWhileCopying(pieces(1000, given), async copy => {
    for await (const _ of copy) throw new Error('this is no archive')
  })

  await expect(readStreamToBuffer(stream, 2 ** 30)).rejects.toThrow('this is no archive')
  expect(given.count).toBeLessThan(10)
  expect(result).toThrow('known once the stream has ended')
})
