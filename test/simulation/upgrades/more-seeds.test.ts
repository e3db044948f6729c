// @module-tag extended
// @module-tag long
import { test } from 'vitest'
import { expectNoFailure } from './play.ts'

test('no invariant breaks in 225 more seeds', () => expectNoFailure(76, 300))
