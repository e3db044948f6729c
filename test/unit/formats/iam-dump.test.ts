// The summary of a dump of the IAM database. The samples follow the syntax of `cockroach dump`; they are no recordings.
import { expect, test } from 'vitest'
import { summarizeIamDump } from '../../../src/formats/iam-dump.ts'
import fc from '../../utils/fast-check.ts'
import { runWithinHangLimit } from '../../utils/hang-limit.ts'

const tables = `-- it's a comment (with; punctuation
CREATE TABLE users (
\tid INT8 NOT NULL DEFAULT unique_rowid(),
\tCONSTRAINT "primary" PRIMARY KEY (id ASC),
\tCONSTRAINT usertype CHECK (utype IN ('regular':::STRING, 'service':::STRING))
);

CREATE TABLE public."groups" (id INT8);
`
const escaped = (text: string) => `e'${text.replaceAll(/['\\]/g, '\\$&')}'`
const doubled = (text: string) => `'${text.replaceAll("'", "''")}'`
const insert = (rows: readonly string[]) =>
  `\nINSERT INTO users (id, description, "uid") VALUES\n${rows.map(row => `\t(${row})`).join(',\n')};\n`

test('finds the users of several statements, and tables without rows', () => {
  const dump = tables + insert(["1, NULL, 'ann@example.com'", "2, '', 'bob'"]) + insert(["3, f(1, 2), 'cy'"])

  const summary = summarizeIamDump(`${dump}ALTER TABLE users ADD CONSTRAINT k FOREIGN KEY (id) REFERENCES x (id);`)

  expect([...summary.rowHashByUid.keys()]).toEqual(['ann@example.com', 'bob', 'cy'])
  expect([...summary.hashByTable.keys()]).toEqual(['users', 'groups'])
  expect(summary.signingKeyHash).toBeUndefined()
})

test('no description hides or invents a user, and any change of it is noticed', async () => {
  const text = fc.array(fc.constantFrom("'", '\\', '(', ')', ',', ';', '--', '\n', '"', 'e', "), (9, 'x', 'eve')"))
  await fc.assert(
    fc.property(text, fc.constantFrom(escaped, doubled), (pieces, quote) => {
      const summaryWith = (description: string) =>
        summarizeIamDump(tables + insert([`1, ${quote(description)}, 'ann'`, "2, NULL, 'bob'"]))
      const [one, other] = [summaryWith(pieces.join('')), summaryWith(`${pieces.join('')}x`)]

      expect([...one.rowHashByUid.keys()]).toEqual(['ann', 'bob'])
      expect(one.rowHashByUid.get('ann')).not.toBe(other.rowHashByUid.get('ann'))
      expect(one.hashByTable.get('users')).not.toBe(other.hashByTable.get('users'))
    }),
  )
})

test('the order of rows does not matter', () => {
  const rows = ["1, NULL, 'ann'", "2, NULL, 'bob'"]

  expect(summarizeIamDump(insert(rows)).hashByTable).toEqual(summarizeIamDump(insert(rows.toReversed())).hashByTable)
})

test('nothing makes it throw or stall', async () => {
  const dump = tables + insert(["1, e'a\\'b', 'ann'"])
  await fc.assert(
    fc.property(fc.nat(dump.length), fc.nat(dump.length), fc.string(), (from, to, noise) => {
      expect(summarizeIamDump(dump.slice(0, from) + noise + dump.slice(to)).rowHashByUid.size).toBeLessThan(4)
    }),
  )
  for (const piece of ['(', ')', "e'\\", '-', 'a.'])
    expect(runWithinHangLimit(() => summarizeIamDump(`INSERT INTO ${piece.repeat(300_000)}()`)).rowHashByUid.size).toBe(
      0,
    )
})
