// Lists the first few names, and counts the rest.

/** Lists up to `max` items and counts the rest: `a1, a2, a3, a4, a5 and 4 more`. */
export const formatShortList = (items: readonly string[], between = ', ', max = 5): string =>
  items.length > max ? `${items.slice(0, max).join(between)} and ${items.length - max} more` : items.join(between)

/** Formats a number with a singular or plural noun: `1 agent`, `3 agents`. */
export const formatCount = (amount: number, what: string): string => `${amount} ${what}${amount === 1 ? '' : 's'}`

/** Lists all items: `a, b and c`. */
export const formatFullList = (things: readonly string[]): string =>
  things.length > 1 ? `${things.slice(0, -1).join(', ')} and ${things.at(-1)}` : things.join('')
