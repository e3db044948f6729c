// The name of a risk may have an item, as in `app-outage:/db`.

/** Returns the name without its item. */
export const getRiskKind = (name: string): string => name.replace(/:.*/s, '')

/** @param known may have names such as `app-outage:NAME`, which stand for any item */
export const isKnownRisk = (known: readonly string[], name: string): boolean =>
  known.includes(name.replace(/:[^\p{C}\u2028\u2029]+$/u, ':NAME'))
