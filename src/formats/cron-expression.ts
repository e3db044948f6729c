// Parses five-field cron expressions, and rejects syntax that not every cron understands. Cron silently drops a whole
// file for one line that it can't read.
import { Cron } from 'croner'

export interface CronExpression {
  readonly text: string
  readonly minutes: CronField
  readonly hours: CronField
  readonly days: CronField
  readonly months: CronField
  /** The days of the week. Sunday is 0, even if the text says 7. */
  readonly weekdays: CronField
}

export interface CronField {
  readonly every: boolean
  readonly values: readonly number[]
}

export class InvalidCronExpressionError extends Error {
  override readonly name = 'InvalidCronExpressionError'
}

interface Kind {
  readonly name: string
  readonly from: number
  readonly to: number
  readonly names: readonly string[]
}

const months = ['jan', 'feb', 'mar', 'apr', 'may', 'jun', 'jul', 'aug', 'sep', 'oct', 'nov', 'dec']
const weekdays = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat']
const kinds = {
  minutes: { name: 'minute', from: 0, to: 59, names: [] },
  hours: { name: 'hour', from: 0, to: 23, names: [] },
  days: { name: 'day of the month', from: 1, to: 31, names: [] },
  months: { name: 'month', from: 1, to: 12, names: months },
  weekdays: { name: 'day of the week', from: 0, to: 7, names: weekdays },
} as const satisfies Record<string, Kind>

/**
 * Parses a five-field cron expression.
 * @throws InvalidCronExpressionError naming the field and what it may be
 */
export function parseCron(given: string): CronExpression {
  const text = given
    .trim()
    .replace(/[ \t]+/g, ' ')
    .replace(/(?<=^| )\*\/1(?= |$)/g, '*')
  const [minute, hour, day, month, weekday, ...extraFields] = text.split(' ')
  if (minute?.startsWith('@'))
    throw new InvalidCronExpressionError(`${minute} is not understood by every cron daemon: write the five fields`)
  if (!minute || !hour || !day || !month || !weekday || extraFields.length > 0)
    throw new InvalidCronExpressionError(
      `'${text}' is not five fields: minute, hour, day of the month, month, day of the week`,
    )
  const days = field(day, kinds.days)
  const read = field(weekday, kinds.weekdays)
  // Reject a step in one day field if the other is restricted: Vixie cron takes a field that begins with * for
  // unrestricted; cronie and systemd do not.
  if ((startsWide(day) && !days.every && !read.every) || (startsWide(weekday) && !read.every && !days.every))
    throw new InvalidCronExpressionError(
      `'${day}' with '${weekday}': cron daemons do not agree on a step beside another day; list the days instead`,
    )
  const values = [...new Set(read.values.map(value => value % 7))].toSorted((a, b) => a - b)
  const expression = {
    text,
    minutes: field(minute, kinds.minutes),
    hours: field(hour, kinds.hours),
    days,
    months: field(month, kinds.months),
    weekdays: { every: read.every, values },
  }
  if (getNextCronRuns(expression, 1, new Date()).length === 0)
    throw new InvalidCronExpressionError(`'${text}' never comes: no such day is in those months`)
  return expression
}

/** Returns the next run times, in this machine's time zone. */
export const getNextCronRuns = ({ text }: { readonly text: string }, count: number, after: Date): readonly Date[] =>
  new Cron(text, { mode: '5-part', paused: true }).nextRuns(count, after)

/** Returns the previous run times, newest first. */
export const getPreviousCronRuns = (
  { text }: { readonly text: string },
  count: number,
  before: Date,
): readonly Date[] => new Cron(text, { mode: '5-part', paused: true }).previousRuns(count, before)

const startsWide = (text: string): boolean => text.startsWith('*/')

function field(text: string, kind: Kind): CronField {
  const values = text.split(',').flatMap(part => valuesOf(part, text, kind))
  const rangeSize = kind.names === weekdays ? 7 : kind.to - kind.from + 1
  const uniqueValues = [...new Set(values)].toSorted((a, b) => a - b)
  return { every: text === '*' || (text.startsWith('*') && uniqueValues.length >= rangeSize), values: uniqueValues }
}

function valuesOf(part: string, text: string, kind: Kind): readonly number[] {
  const refuse = (reason: string) => new InvalidCronExpressionError(`${kind.name} '${text}': ${reason}`)
  const nameIndex = kind.names.indexOf(part.toLowerCase())
  if (nameIndex >= 0) {
    // crontab(5): "Ranges or lists of names are not allowed."
    if (text !== part) throw refuse('not every cron takes names in lists: write numbers')
    return [nameIndex + kind.from]
  }
  const [, star, first, last, step] = /^(?:(\*)|(\d{1,2})(?:-(\d{1,2}))?)(?:\/(\d{1,2}))?$/.exec(part) ?? []
  if (star === undefined && first === undefined)
    throw refuse(`may be *, numbers from ${kind.from} to ${kind.to}, ranges, steps and lists of them`)
  if (step !== undefined && star === undefined && last === undefined)
    throw refuse(`a step needs a range: ${first}-${kind.to}/${step}`)
  const from = first === undefined ? kind.from : Number(first)
  const to = first === undefined ? kind.to - (kind.names === weekdays ? 1 : 0) : Number(last ?? first)
  const stepSize = Number(step ?? 1)
  if (from < kind.from || to > kind.to) throw refuse(`goes from ${kind.from} to ${kind.to}`)
  if (from > to) throw refuse(`${part} runs backwards`)
  if (stepSize === 0) throw refuse('a step of 0 never moves')
  if (stepSize > kind.to) throw refuse(`a step of ${stepSize} leaves the field`)
  return Array.from({ length: Math.floor((to - from) / stepSize) + 1 }, (_, index) => from + index * stepSize)
}
