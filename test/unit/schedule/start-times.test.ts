// In the nights when the clocks change, dcosctl expects the starts that systemd makes.
import { execFileSync } from 'node:child_process'
import { afterEach, expect, test, vi } from 'vitest'
import { parseCron } from '../../../src/formats/cron-expression.ts'
import { cronToOnCalendar } from '../../../src/schedule/files.ts'
import { assertNoStartLeftOut, getNextStarts, getPreviousStarts } from '../../../src/schedule/start-times.ts'
import { notInstalled, unless } from '../../utils/needs.ts'

afterEach(() => void vi.unstubAllEnvs())

test.for([
  ['Europe/Berlin', '2027-03-27', '0 2 * * *'],
  ['Europe/Berlin', '2027-03-27', '15,45 2 * * *'],
  ['Europe/Berlin', '2027-03-27', '0 4 * * *'],
  ['Europe/Berlin', '2027-10-30', '0 2 * * *'],
  ['America/New_York', '2027-03-13', '0 2 * * *'],
  ['Europe/London', '2027-03-27', '30 1 * * 0'],
] as const)(
  'in %s after %s, %s starts when systemd says',
  unless(notInstalled(['systemd-analyze', '/usr/share/zoneinfo/Europe/Berlin'])),
  ([zone, day, cron]) => {
    vi.stubEnv('TZ', zone)
    const args = ['calendar', '--iterations=3', `--base-time=${day} 12:00`, ...cronToOnCalendar(parseCron(cron))]
    const said = execFileSync('systemd-analyze', args, { encoding: 'utf8' })
    const starts = [...said.matchAll(/\(in UTC\): \w+ (\S+) (\S+)/g)].map(
      ([, date, time]) => new Date(`${date}T${time}Z`),
    )
    const timing = { cron, system: 'systemd' } as const

    expect(getNextStarts(timing, 3, new Date(`${day}T12:00`))).toEqual(starts)
    expect(getPreviousStarts(timing, 3, new Date(Number(starts[2]) + 60_000))).toEqual(starts.toReversed())
  },
)

test('the night without a start is not counted as missed', () => {
  vi.stubEnv('TZ', 'Europe/Berlin')

  const due = getPreviousStarts({ cron: '0 2 * * *', system: 'systemd' }, 1, new Date('2027-03-28T12:00'))

  expect(due).toEqual([new Date('2027-03-27T02:00')])
})

test.each([
  ['Europe/Berlin', 'systemd', '0 2 * * *', '2027-03-28'],
  ['America/New_York', 'systemd', '*/5 2 * * 0', '2027-03-14'],
  ['Europe/Berlin', 'systemd', '0 2 * * 1-5', undefined],
  ['Europe/Berlin', 'systemd', '0 4 * * *', undefined],
  ['Europe/Berlin', 'cron', '0 2 * * *', undefined],
  ['UTC', 'systemd', '0 2 * * *', undefined],
] as const)('in %s with %s, %s loses the night of %s', (zone, system, cron, day) => {
  vi.stubEnv('TZ', zone)

  const schedule = () => assertNoStartLeftOut({ cron, system }, new Date('2026-12-26'))

  if (day) expect(schedule).toThrow(`The clocks skip this time on ${day}`)
  else expect(schedule).not.toThrow()
})
