// How long something took, for people.
import { expect, test } from 'vitest'
import { formatDuration, formatRoughDuration } from '../../../../src/base/text/durations.ts'

test.each([
  [0, '0 s', '0 s'],
  [0.25, '0.3 s', '0 s'],
  [119.4, '1 min 59 s', '119 s'],
  [119.6, '2 min', '2 min'],
  [289, '4 min 49 s', '4 min'],
  [3599.6, '1 h', '1 h'],
  [3725, '1 h 2 min 5 s', '1 h 2 min'],
])('%d seconds are %s, or roughly %s', (seconds, ...texts) =>
  expect([formatDuration(seconds), formatRoughDuration(seconds)]).toEqual(texts),
)
