// Finds the znodes at and below a path.

/** Converts a path to its key in the data tree: one character per byte, and '' for the root. */
export const keyOf = (path: string): string => Buffer.from(path.replace(/\/+$/, ''), 'utf8').toString('latin1')

/** Returns a predicate that matches the keys at and below `path`. */
export function isInSubtree(path: string): (key: string) => boolean {
  const root = keyOf(path)
  return key => key === root || key.startsWith(`${root}/`)
}

/** Returns a predicate that matches the keys of the direct children of `path`. */
export function isChildOf(path: string): (key: string) => boolean {
  const above = `${keyOf(path)}/`
  return key => key.startsWith(above) && key.length > above.length && !key.includes('/', above.length)
}
