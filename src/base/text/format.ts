// Formats lists, counts, sizes and times for people.

/** Lists up to `max` items and counts the rest: `a1, a2, a3, a4, a5 and 4 more`. */
export const formatShortList = (items: readonly string[], separator = ', ', max = 5): string =>
  items.length > max ? `${items.slice(0, max).join(separator)} and ${items.length - max} more` : items.join(separator)

/** Formats a number with a singular or plural noun: `1 agent`, `3 agents`. */
export const formatCount = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`

/** Lists all items: `a, b and c`. */
export const formatFullList = (items: readonly string[]): string =>
  items.length > 1 ? `${items.slice(0, -1).join(', ')} and ${items.at(-1)}` : items.join('')

/** Sorts so that a2 stands before a10. */
export const sortNaturally = <T>(items: readonly T[], getName: (item: T) => string = String): readonly T[] =>
  items.toSorted((a, b) => getName(a).localeCompare(getName(b), 'en', { numeric: true }))

export function formatBytes(byteCount: number): string {
  if (byteCount < 1024) return `${byteCount} B`
  const unitLabels = ['KiB', 'MiB', 'GiB', 'TiB']
  let scaledSize = byteCount / 1024
  let unitIndex = 0
  while (scaledSize >= 1024 && unitIndex < unitLabels.length - 1) {
    scaledSize /= 1024
    unitIndex++
  }
  return `${scaledSize.toFixed(1)} ${unitLabels[unitIndex]}`
}

/** Formats a time like `2026-11-20 02:10 UTC`. */
export const formatUtcMinute = (isoTextOrEpochMs: string | number): string =>
  Number.isNaN(new Date(isoTextOrEpochMs).getTime())
    ? 'an unknown time'
    : `${new Date(isoTextOrEpochMs).toISOString().slice(0, 16).replace('T', ' ')} UTC`
