// Reads `keep.within`, which unlike other durations may be in weeks, months or years.
import { formatCount } from '../../base/text/format.ts'
import { parseDuration } from './duration.ts'

const day = 86_400

/** The longest month and year, so that nothing is deleted early. */
const secondsByUnit = new Map([
  ['second', 1],
  ['minute', 60],
  ['hour', 3600],
  ['day', day],
  ['week', 7 * day],
  ['month', 31 * day],
  ['year', 366 * day],
])

const unitByLetter = new Map(['second', 'minute', 'hour', 'day', 'week', 'year'].map(unit => [unit.charAt(0), unit]))

/** Returns `1h30m` as `1 hour 30 minutes`. */
export const spellOutPeriod = (text: string): string =>
  text
    .replace(/([\d.]+) ?([a-z]+)/g, (_, count: string, unit: string) => {
      return `${formatCount(Number(count), unitByLetter.get(unit) ?? unit.replace(/s$/, ''))} `
    })
    .trimEnd()

/** Returns seconds, or undefined if the text is neither a duration nor such as `2w`, `1y` or `6 months`. */
export function parsePeriod(text: string): number | undefined {
  const [, count, letter = '', word = ''] = /^(\d+)(?:([wy])| ?([a-z]{3,}?)s?)$/.exec(text) ?? []
  const unitSeconds = secondsByUnit.get(unitByLetter.get(letter) ?? word)
  return unitSeconds === undefined ? parseDuration(text) : Number(count) * unitSeconds
}

/** restic reads `6m` as six months. Returns the clear spellings of a value that may have been meant so. */
export function findAmbiguousPeriod(
  text: string | undefined,
): { readonly minutes: string; readonly months: string } | undefined {
  const count = Number(/^(\d+)m$/.exec(text ?? '')?.[1])
  const isWholeYears = count % 12 === 0 && count <= 120
  if (!(count >= 1 && (count <= 24 || isWholeYears))) return undefined
  return { minutes: formatCount(count, 'minute'), months: formatCount(count, 'month') }
}
