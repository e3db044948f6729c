// Nodes with the same cause share its text.
import { expect, test } from 'vitest'
import { formatNodeProblems } from '../../../../src/base/text/node-problems.ts'

test.each([
  [
    { m1: 'm1 (10.0.0.1:22) has no route.', m2: 'm2 has a full disk', m3: 'm3 (10.0.0.3:22) has no route.' },
    'm1 (10.0.0.1:22) has no route (likewise m3); m2 has a full disk',
  ],
  [{ '10.0.0.1': '10.0.0.1 is down', '10.0.0.2': '10.0.0.2 is down' }, '10.0.0.1 is down (likewise 10.0.0.2)'],
  [
    { m1: 'm1 (h1:22): ECONNREFUSED h1:22', m2: 'm2 (h2:22): ECONNREFUSED h2:22' },
    'm1 (h1:22): ECONNREFUSED h1:22 (likewise m2)',
  ],
  [{ m1: 'the jump host is down', m2: 'the jump host is down' }, 'the jump host is down'],
  [{ m1: "m1 can't reach m10", m2: "m2 can't reach m20" }, "m1 can't reach m10; m2 can't reach m20"],
  [{ m1: 'm1 lacks /srv/m1', m2: 'm2 lacks /srv/m2' }, 'm1 lacks /srv/m1; m2 lacks /srv/m2'],
])('%j', (messages, text) => {
  expect(formatNodeProblems(Object.entries(messages).map(([node, message]) => ({ node, message })))).toBe(text)
})
