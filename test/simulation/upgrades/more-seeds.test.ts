// @module-tag extended
// @module-tag long
// @module-tag rounds
import { test } from 'vitest'
import { chooseOne } from '../../utils/sampling.ts'
import { expectNoFailure } from './play.ts'

const ranges = [
  [76, 150],
  [151, 225],
  [226, 300],
] as const

test.for(chooseOne(ranges))('no invariant breaks in the seeds %i to %i', async ([first, last]) => {
  await expectNoFailure(first, last)
})
