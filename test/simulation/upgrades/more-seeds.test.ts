// @module-tag extended
// @module-tag long
import { test } from 'vitest'
import { expectNoFailure } from './play.ts'

test('no invariant breaks in 250 more seeds', () => expectNoFailure(51, 300))
