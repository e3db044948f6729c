// Long lists of nodes, in short.
import { expect, test } from 'vitest'
import { collapseNameRanges } from '../../../src/plan/ranges.ts'

test.each([
  [['a1', 'a2', 'a3', 'a4'], ['a1 to a4']],
  [['a9', 'a10', 'a11'], ['a9 to a11']],
  [['node-08.dc1', 'node-09.dc1', 'node-10.dc1'], ['node-08.dc1 to node-10.dc1']],
  [['10.0.0.21', '10.0.0.22', '10.0.0.23'], ['10.0.0.21 to 10.0.0.23']],
  [
    ['a1', 'a2'],
    ['a1', 'a2'],
  ],
  [
    ['a1', 'a3', 'a4', 'a5', 'db'],
    ['a1', 'a3 to a5', 'db'],
  ],
  [
    ['m3', 'm1', 'm2'],
    ['m3', 'm1', 'm2'],
  ],
  [
    ['red', 'green', 'blue'],
    ['red', 'green', 'blue'],
  ],
  [[], []],
])('%j is shown as %j', (names, shown) => {
  expect(collapseNameRanges(names)).toEqual(shown)
})
