// An archive in a store is read many times: what was proved the first time must hold for every other.
import { text } from 'node:stream/consumers'
import { pack } from 'tar-stream'
import { expect, test } from 'vitest'
import { openZookeeperArchive } from '../../../../src/formats/zookeeper/open-archive.ts'
import { bytesToStream, readStreamToBuffer } from '../../../../src/store/bytes.ts'

async function tar(files: Readonly<Record<string, string>>): Promise<Buffer> {
  const packed = pack()
  for (const [name, content] of Object.entries(files)) packed.entry({ name }, content)
  packed.finalize()
  return readStreamToBuffer(packed, 10_000_000)
}

const large = 'as it was '.repeat(100_000)

test('a file that the store gives otherwise the next time is refused, also where only its beginning is read', async () => {
  const [ours, theirs] = [await tar({ a: 'first', b: large }), await tar({ a: 'first', b: `${large.slice(0, -1)}!` })]
  let stored = ours
  const files = await openZookeeperArchive(() => bytesToStream(stored))
  expect(files.names).toEqual(['a', 'b'])
  expect(await text(files.open('b'))).toBe(large)

  stored = theirs

  expect(await text(files.open('a'))).toBe('first')
  await expect(text(files.open('b'))).rejects.toThrow('b is no longer what it was')
  const readBeginning = async () => {
    for await (const _ of files.open('b')) break
  }
  await expect(readBeginning()).rejects.toThrow('b is no longer what it was')
  stored = ours
  await readBeginning()
})
