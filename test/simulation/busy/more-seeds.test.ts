// @module-tag extended
// @module-tag long
// @module-tag rounds
import { test } from 'vitest'
import { chooseOne } from '../../utils/sampling.ts'
import { expectNoFailure } from './play.ts'

const ranges = [
  [1, 333],
  [334, 666],
  [667, 1000],
] as const

test.for(chooseOne(ranges))('harm stops a rollout and churn does not, in the seeds %i to %i', async ([first, last]) => {
  await expectNoFailure(first, last)
})
