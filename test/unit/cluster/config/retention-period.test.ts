// What `keep.within` takes.
import { expect, test } from 'vitest'
import { parseClusterFile } from '../../../../src/cluster/config/load.ts'
import { findAmbiguousPeriod, parsePeriod, spellOutPeriod } from '../../../../src/cluster/config/retention-period.ts'
import fc from '../../../utils/fast-check.ts'

const day = 86_400

test.each([
  ['6m', 360, '6 minutes'],
  ['1h30m', 5400, '1 hour 30 minutes'],
  ['1.5d', 1.5 * day, '1.5 days'],
  ['10 minutes', 600, '10 minutes'],
  ['2w', 14 * day, '2 weeks'],
  ['1 week', 7 * day, '1 week'],
  ['6 months', 186 * day, '6 months'],
  ['1month', 31 * day, '1 month'],
  ['1y', 366 * day, '1 year'],
  ['30 days', 30 * day, '30 days'],
])('%s is %i seconds, spelled %s', (text, seconds, words) => {
  expect([parsePeriod(text), spellOutPeriod(text)]).toEqual([seconds, words])
})

test.each(['', '6', '1y6m', '6 m', '6M', '6mo', 'months', '-1w', '2 fortnights'])('%j is no time', text => {
  expect(parsePeriod(text)).toBeUndefined()
})

test('any text is a time from 0 on, or none', async () => {
  const pieces = fc.constantFrom('1', '24', '.', ' ', 'd', 'm', 'w', 'y', 's', 'month', 'constructor', '\n')
  await fc.assert(fc.property(fc.array(pieces), parts => (parsePeriod(parts.join('')) ?? 0) >= 0))
})

test.each(['25m', '30m', '90m', '180m', '6 minutes', '6 months', '1h6m', undefined])('%s is clear', within => {
  expect(findAmbiguousPeriod(within)).toBeUndefined()
})

test('an ambiguous time stops no other command, and is no warning', () => {
  const parsed = parseClusterFile(`
cluster: { name: lab, id: 0b767f2a-77c7-4076-9e05-c6ad8e28c8a0 }
masters: [{ name: m1, address: 192.0.2.1 }]
ssh: {}
retention: { keep: { within: 6m } }`)

  expect(parsed).toMatchObject({ file: { retention: { keep: { within: '6m' } } }, warnings: [] })
})
