import { expect, test } from 'vitest'
import { describeUnprovenZnodes } from '../../../src/backup/read/unproven-znodes.ts'
import { contentOf } from '../store/content-of.ts'

function describeCopy(fields: object): string {
  const content = contentOf('zookeeper-znodes', fields)
  if (content.kind !== 'zookeeper-znodes') throw new TypeError(content.kind)
  return describeUnprovenZnodes(content).join(' ')
}

test.each([
  [{ claim: 'exact', method: 'watch' }, /^$/],
  [
    { claim: 'except', method: 'watch', changed: 3, changedFirst: ['/a', '/b'] },
    /3 znodes .*: \/a, \/b and 1 more.*faster/,
  ],
  [
    { claim: 'except', method: 'reread', changed: 1, changedFirst: ['/a'] },
    /1 znode .*: \/a\. So may their new children/,
  ],
  [{ claim: 'fuzzy', changed: 1500 }, /^Unproven: 1500 znodes of the backup may be older, newer or missing\.$/],
])('a copy with %j says what is unproven', (fields, text) => {
  expect(describeCopy(fields)).toMatch(text)
})
