// Finds the znodes at and below a path.

/** The key of a path in the tree: one character per byte, empty for the root. */
export const keyOf = (path: string): string => Buffer.from(path.replace(/\/+$/, ''), 'utf8').toString('latin1')

/** Matches the keys at and below `path`. */
export function isInSubtree(path: string): (key: string) => boolean {
  const root = keyOf(path)
  return key => key === root || key.startsWith(`${root}/`)
}

/** Matches the keys of the children of `path`. */
export function isChildOf(path: string): (key: string) => boolean {
  const above = `${keyOf(path)}/`
  return key => key.startsWith(above) && key.length > above.length && !key.includes('/', above.length)
}
