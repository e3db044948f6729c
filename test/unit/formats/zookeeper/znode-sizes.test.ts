// The largest znode is that of the end of the logs, not that of the snapshot.
import { expect, test } from 'vitest'
import { ByteSpan } from '../../../../src/formats/zookeeper/byte-range.ts'
import type { TxnBody } from '../../../../src/formats/zookeeper/transaction.ts'
import { LargestZnodeTracker } from '../../../../src/formats/zookeeper/znode-sizes.ts'

const span = (text: string) => new ByteSpan(Buffer.from(text), 0, text.length)
const set = (path: string, bytes: number): TxnBody => ({
  kind: 'setData',
  path: span(path),
  data: span('x'.repeat(bytes)),
  version: 1,
})

test.each<[string, TxnBody, string, number]>([
  ['a small one grew', set('/small', 700_000), '/small', 700_000],
  ['the largest shrank', set('/first', 1), '/second', 20_000],
  [
    'the largest was deleted',
    { kind: 'multi', subChanges: [{ kind: 'delete', path: span('/first') }] },
    '/second',
    20_000,
  ],
  ['a multi failed', { kind: 'multi', subChanges: [set('/small', 700_000), { kind: 'error' }] }, '/first', 600_000],
])('the largest znode is found after %s', (_what, change, key, bytes) => {
  const sizes = new LargestZnodeTracker()
  for (const [path, dataBytes] of Object.entries({ '/first': 600_000, '/second': 20_000, '/other': 9, '/small': 5 }))
    sizes.add({ key: path, dataBytes })

  sizes.apply(change)

  expect(sizes.largest).toEqual({ key, dataBytes: bytes })
})
