// Reads and shows the value of `--until`: the time by which a rollout must have every node in service.

import { usageError } from '../base/errors.ts'
import { formatUtcMinute } from '../base/text/format.ts'
import { parseIsoTime } from '../base/text/iso-time.ts'
import { suggest } from '../base/text/suggestion.ts'

const minuteMs = 60_000
const dayMs = 86_400_000

/** For so long after it, a time without a date may mean the window that has just closed. */
export const ambiguousMinutes = { newRun: 15, continuedRun: 120 } as const

/** A name needs its slash, since abbreviations such as BST and IST have several meanings. */
const untilPattern =
  /^(?:(\d{4}-\d\d-\d\d)[T ])?(\d?\d:\d\d(?::\d\d(?:\.\d+)?)?) ?(?:Z|UTC|([+-]\d\d:?\d\d)|([A-Za-z]+\/[\w/+-]+))?$/

/** Returns the earlier meaning of a time that a change of the clocks repeats or skips, and NaN for an unknown zone. */
function fromZone(wallMs: number, timeZone: string): number {
  const wallTime = Temporal.Instant.fromEpochMilliseconds(wallMs).toZonedDateTimeISO('UTC').toPlainDateTime()
  try {
    return wallTime.toZonedDateTime(timeZone, { disambiguation: 'earlier' }).epochMilliseconds
  } catch {
    return Number.NaN
  }
}

/**
 * Returns the time in ISO 8601, or `none`. Only a host in UTC needs no zone. Without a date, it is the next such time.
 * @throws DcosctlError USAGE
 */
export function parseWindowEnd(value: string, nowMs: number, doubtMinutes: number = ambiguousMinutes.newRun): string {
  if (value === 'none') return value
  const [, dateText, timeText = '', offset, zone] = untilPattern.exec(value) ?? []
  const time = timeText.replace(/^\d:/, '0$&')
  const toMs = (date: string): number => {
    const ms = parseIsoTime(`${date}T${time}${offset ?? 'Z'}`)
    return zone === undefined || Number.isNaN(ms) ? ms : fromZone(ms, zone)
  }
  const nearDates = [-2, -1, 0, 1, 2].map(days => new Date(nowMs + days * dayMs).toISOString().slice(0, 10))
  const dates = dateText === undefined ? nearDates : [dateText]
  if (dates.map(toMs).some(Number.isNaN))
    throw usageError(
      `--until takes a time such as 05:00Z, '05:00 Europe/Berlin', 05:00+01:00 or 2027-01-31T05:00Z, not ${value}.`,
    )
  const nextDate = dates.find(date => toMs(date) > nowMs)
  const hasZone = (offset ?? zone) !== undefined || /(Z|UTC)$/.test(value)
  assertHasOneMeaning(value, hasZone, nextDate === undefined ? nowMs : toMs(nextDate))
  if (nextDate === undefined) throw usageError(`--until ${value} has passed: it is ${formatUtcMinute(nowMs)}.`)
  if (dates.some(date => toMs(date) <= nowMs && nowMs - toMs(date) <= doubtMinutes * minuteMs))
    throw usageError(
      `--until ${value} has only just passed: it is ${formatUtcMinute(nowMs)}. Without a date, it would open a window of a whole day.`,
      suggest`if you mean that:  --until ${`${nextDate}T${value.replace(timeText, time)}`}`,
      suggest`or for one more hour:  --until ${new Date(nowMs + 60 * minuteMs).toISOString().slice(0, 16)}Z`,
    )
  return new Date(toMs(nextDate)).toISOString()
}

/** Refuses a value that has two likely meanings. */
function assertHasOneMeaning(value: string, hasZone: boolean, endMs: number): void {
  const [, start, end] = /^(\d?\d:\d\d) ?-(\d\d:\d\d)$/.exec(value) ?? []
  if (start && end)
    throw usageError(
      `--until ${value} could be a range, or a time in the zone UTC-${end}.`,
      suggest`for the end of that range:  --until ${`${end} ${getHostZone(endMs)}`}`,
      suggest`for the time in that zone:  --until ${`${start}-${end.replace(':', '')}`}`,
    )
  if (hasZone || new Date(endMs).getTimezoneOffset() === 0) return
  throw usageError(
    `--until ${value} has no time zone, and this host is not in UTC.`,
    suggest`for the time on this host:  --until ${`${value} ${getHostZone(endMs)}`}`,
    suggest`for UTC:  --until ${`${value}Z`}`,
  )
}

/** Returns this host's zone in a form that `--until` takes. */
function getHostZone(atMs: number): string {
  const { timeZone = '' } = new Intl.DateTimeFormat().resolvedOptions()
  if (timeZone === 'UTC' || timeZone.includes('/')) return timeZone
  return /GMT([+-]\d{4})/.exec(new Date(atMs).toString())?.[1] ?? 'UTC'
}

export function describeWindowEnd(windowEndIso: string): string {
  const endDate = new Date(windowEndIso)
  const { timeZone = 'local time' } = new Intl.DateTimeFormat().resolvedOptions()
  const localText = formatUtcMinute(endDate.getTime() - endDate.getTimezoneOffset() * minuteMs).replace('UTC', timeZone)
  const localTimeSuffix = endDate.getTimezoneOffset() === 0 ? '' : ` (${localText})`
  return `No node starts that would not be done by ${formatUtcMinute(windowEndIso)}${localTimeSuffix}.`
}
