// Formats lists, counts, sizes and times for people.

/** Lists up to `max` items and counts the rest: `a1, a2, a3, a4, a5 and 4 more`. */
export const formatShortList = (items: readonly string[], between = ', ', max = 5): string =>
  items.length > max ? `${items.slice(0, max).join(between)} and ${items.length - max} more` : items.join(between)

/** Formats a number with a singular or plural noun: `1 agent`, `3 agents`. */
export const formatCount = (amount: number, what: string): string => `${amount} ${what}${amount === 1 ? '' : 's'}`

/** Lists all items: `a, b and c`. */
export const formatFullList = (things: readonly string[]): string =>
  things.length > 1 ? `${things.slice(0, -1).join(', ')} and ${things.at(-1)}` : things.join('')

export function formatBytes(bytes: number): string {
  if (bytes < 1024) return `${bytes} B`
  const units = ['KiB', 'MiB', 'GiB', 'TiB']
  let value = bytes / 1024
  let unit = 0
  while (value >= 1024 && unit < units.length - 1) {
    value /= 1024
    unit++
  }
  return `${value.toFixed(1)} ${units[unit]}`
}

/** Formats a time like `2026-11-20 02:10 UTC`. */
export const formatUtcMinute = (at: string | number): string =>
  Number.isNaN(new Date(at).getTime())
    ? 'an unknown time'
    : `${new Date(at).toISOString().slice(0, 16).replace('T', ' ')} UTC`
