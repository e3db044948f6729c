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

/** Returns NaN for a zone that is unknown. */
function getOffsetMs(timeZone: string, atMs: number): number {
  try {
    const text = new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' }).format(atMs)
    return -parseIsoTime(`1970-01-01T00:00${/GMT([+-]\d\d:\d\d)/.exec(text)?.[1] ?? 'Z'}`)
  } catch {
    return Number.NaN
  }
}

/** Of a time that a change of the clocks repeats or skips, it returns the earlier meaning. */
function fromZone(wallMs: number, timeZone: string): number {
  const candidates = [-dayMs, dayMs].map(shiftMs => wallMs - getOffsetMs(timeZone, wallMs + shiftMs))
  const exact = candidates.filter(ms => ms + getOffsetMs(timeZone, ms) === wallMs)
  return Math.min(...(exact.length > 0 ? exact : candidates))
}

/**
 * Returns the time in ISO 8601, or `none`. A time without a zone is UTC, and one without a date is the next such time.
 * @throws DcosctlError USAGE
 */
export function parseWindowEnd(value: string, nowMs: number, doubtMinutes: number = ambiguousMinutes.newRun): string {
  if (value === 'none') return value
  const [, dateText, timeText = '', offset = 'Z', zone] = untilPattern.exec(value) ?? []
  const time = timeText.replace(/^\d:/, '0$&')
  const toMs = (date: string): number => {
    const ms = parseIsoTime(`${date}T${time}${offset}`)
    return zone === undefined || Number.isNaN(ms) ? ms : fromZone(ms, zone)
  }
  const nearDates = [-2, -1, 0, 1, 2].map(days => new Date(nowMs + days * dayMs).toISOString().slice(0, 10))
  const dates = dateText === undefined ? nearDates : [dateText]
  if (dates.map(toMs).some(Number.isNaN))
    throw usageError(
      `--until takes a time such as 05:00, '05:00 Europe/Berlin', 05:00+01:00 or 2027-01-31T05:00, not ${value}.`,
    )
  const nextDate = dates.find(date => toMs(date) > nowMs)
  if (nextDate === undefined) throw usageError(`--until ${value} has passed: it is ${formatUtcMinute(nowMs)}.`)
  if (dates.some(date => toMs(date) <= nowMs && nowMs - toMs(date) <= doubtMinutes * minuteMs))
    throw usageError(
      `--until ${value} has only just passed: it is ${formatUtcMinute(nowMs)}. Without a date, it would open a window of a whole day.`,
      suggest`if you mean that:  --until ${`${nextDate}T${value.replace(timeText, time)}`}`,
      suggest`or for one more hour:  --until ${new Date(nowMs + 60 * minuteMs).toISOString().slice(0, 16)}Z`,
    )
  return new Date(toMs(nextDate)).toISOString()
}

/** Returns a warning for a value that looks like the start and the end of a window. */
export function findRangeWarning(value: string): string | undefined {
  const [, time, offset] = /^(\d?\d:\d\d)(-\d\d:\d\d)$/.exec(value) ?? []
  return time && `Warning: --until ${value} is no range. It means ${time} in the zone UTC${offset}.`
}

export function describeWindowEnd(windowEndIso: string): string {
  const endDate = new Date(windowEndIso)
  const { timeZone = 'local time' } = new Intl.DateTimeFormat().resolvedOptions()
  const localText = formatUtcMinute(endDate.getTime() - endDate.getTimezoneOffset() * minuteMs).replace('UTC', timeZone)
  const localTimeSuffix = endDate.getTimezoneOffset() === 0 ? '' : ` (${localText})`
  return `No node starts that would not be done by ${formatUtcMinute(windowEndIso)}${localTimeSuffix}.`
}
