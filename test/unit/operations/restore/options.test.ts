import { expect, onTestFinished, test, vi } from 'vitest'
import { parseAtFlag } from '../../../../src/operations/restore/options.ts'

test.each([
  ['0x10000005d', { zxid: 0x10000005dn }],
  ['2028-02-29T02:00:00Z', { time: new Date(Date.UTC(2028, 1, 29, 2)) }],
  ['2026-03-01T00:30+02:00', { time: new Date(Date.UTC(2026, 1, 28, 22, 30)) }],
])('--at %s', (text, moment) => {
  expect(parseAtFlag(text)).toEqual(moment)
})

test.each(['2026-02-29T02:00:00Z', '2026-11-31T02:00:00Z', '2026-13-01T02:00:00Z', '2026-11-20', 'yesterday'])(
  '--at %s is refused, and not taken for another day',
  text => {
    expect(() => parseAtFlag(text)).toThrow(`Unknown value for --at: ${text}.`)
  },
)

test('a time without a zone is taken only on a host in UTC', () => {
  onTestFinished(() => void vi.unstubAllEnvs())
  vi.stubEnv('TZ', 'UTC')
  expect(parseAtFlag('2026-11-20T02:00')).toEqual({ time: new Date('2026-11-20T02:00Z') })

  vi.stubEnv('TZ', 'America/New_York')

  expect(() => parseAtFlag('2026-11-20T02:00')).toThrow('has no time zone')
  for (const zone of ['Z', '+00:00', '+0000'])
    expect(parseAtFlag(`2026-11-20T02:00${zone}`)).toEqual({ time: new Date('2026-11-20T02:00Z') })
})
