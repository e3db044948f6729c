// A bench's figures survive what its child processes print.
import { expect, test } from 'vitest'
import { parseBenchOutput } from './report.ts'

test("npm's output between the figures is kept apart", () => {
  const figure = { bench: 'waiting', case: 'check', value: 1, unit: 's' }

  expect(parseBenchOutput(`\nadded 207 packages in 11s\n${JSON.stringify(figure)}\n`)).toEqual({
    lines: [figure],
    other: ['added 207 packages in 11s'],
  })
})
