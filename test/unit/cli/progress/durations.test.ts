// How long something took, for people.
import { expect, test } from 'vitest'
import { formatElapsed } from '../../../../src/cli/progress/durations.ts'

test.each([
  [119.4, '119 s'],
  [119.6, '2 min'],
  [289, '4 min 49 s'],
  [3599, '59 min 59 s'],
  [3599.6, '1 h'],
  [3725, '1 h 2 min'],
])('%d seconds are %s', (seconds, text) => expect(formatElapsed(seconds)).toBe(text))
