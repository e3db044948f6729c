// Parses durations such as `90s`, `10m`, `1h30m` and `2d`.

import { formatDuration } from '../../base/text/durations.ts'

const units = { d: 86_400, h: 3600, m: 60, s: 1 } as const

/** The longest wait that can be configured. Node.js timers fire at once if they are set for more than 2^31 - 1 ms. */
export const maxWaitSeconds = 24 * units.d
export const maxWaitDurationText = '24d'

/** Returns the duration in seconds, or undefined if the text is not a duration. */
export function parseDuration(text: string): number | undefined {
  const partsMatch = /^(?:(\d+(?:\.\d+)?)d)?(?:(\d+(?:\.\d+)?)h)?(?:(\d+(?:\.\d+)?)m)?(?:(\d+(?:\.\d+)?)s)?$/.exec(text)
  if (!partsMatch || text === '') return undefined
  const [, days, hours, minutes, secondsPart] = partsMatch
  return (
    Number(days ?? 0) * units.d +
    Number(hours ?? 0) * units.h +
    Number(minutes ?? 0) * units.m +
    Number(secondsPart ?? 0) * units.s
  )
}

/** Formats the time since `pastTime` in its largest units: `3 d 2 h`, `1 h 5 min`. */
export function formatAge(pastTime: string | Date, now: Date, unitsToShow = 2): string {
  const ageSeconds = Math.max(0, (now.getTime() - new Date(pastTime).getTime()) / 1000)
  const wholeDays = Math.floor(ageSeconds / units.d)
  const hours = Math.floor((ageSeconds % units.d) / units.h)
  const ageText = wholeDays === 0 ? formatDuration(ageSeconds) : `${wholeDays} d${hours > 0 ? ` ${hours} h` : ''}`
  return ageText
    .split(' ')
    .slice(0, 2 * unitsToShow)
    .join(' ')
}
