// When the digests in a snapshot and its logs prove each other, and when the tree has to be built.
import { expect, test } from 'vitest'
import { DigestTracker } from '../../../../src/formats/zookeeper/digest-tracker.ts'
import type { Transaction } from '../../../../src/formats/zookeeper/transaction.ts'

const changes = {
  write: { kind: 'multi', subChanges: [] },
  session: { kind: 'createSession', timeoutMs: 1 },
  error: { kind: 'error' },
} as const

type Logged = readonly [kind: keyof typeof changes, zxid: bigint, tree?: bigint]

const toTransaction = ([kind, zxid, tree]: Logged): Transaction => ({
  session: 1n,
  cxid: 1,
  zxid,
  time: 0,
  change: changes[kind],
  digest: tree === undefined ? null : { version: 2, tree },
  isZk35Plus: true,
})

const [sealed, elected] = [0x1_0000_0005n, 0x2_0000_0001n]
const tied: Logged = ['write', sealed, 7n]

// biome-ignore format: a table
test.each<[string, string, readonly Logged[]]>([
  ['matches', 'the record of the snapshot has its digest', [tied, ['error', sealed + 1n], ['write', sealed + 2n, 8n]]],
  ['matches', 'the next record changes nothing and has it', [['session', sealed + 1n, 7n]]],
  ['matches', 'a new leader begins with the same tree', [tied, ['session', elected, 7n]]],
  ['differs', 'the record of the snapshot has another one', [['write', sealed, 8n]]],
  ['differs', 'a new leader begins with another tree', [tied, ['session', elected, 8n]]],
  ['unknown', 'the next record changes the tree', [['write', sealed + 1n, 8n]]],
  ['unknown', 'a new leader begins with a write', [tied, ['error', elected], ['write', elected + 1n, 8n]]],
  ['none', 'digests are switched off', [['write', sealed], ['write', sealed + 1n]]],
])('%s if %s', (verdict, _, records) => {
  const trail = new DigestTracker({ zxid: sealed, digest: 7n })

  for (const record of records) trail.see(toTransaction(record))

  expect(trail.verdict).toBe(verdict)
})
