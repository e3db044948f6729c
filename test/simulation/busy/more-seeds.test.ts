// @module-tag extended
// @module-tag long
import { test } from 'vitest'
import { expectNoFailure } from './play.ts'

test('harm stops a rollout and churn does not, in 1,000 seeds', () => expectNoFailure(1, 1000))
