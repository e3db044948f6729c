// Finds the znodes at and below a path.

/** Converts a path to its key in the data tree: one character per byte, and '' for the root. */
export const pathToZnodeKey = (path: string): string => Buffer.from(path.replace(/\/+$/, ''), 'utf8').toString('latin1')

/** Returns a predicate that matches the keys at and below `subtreeRootPath`. */
export function subtreeMatcher(subtreeRootPath: string): (znodeKey: string) => boolean {
  const rootKey = pathToZnodeKey(subtreeRootPath)
  return znodeKey => znodeKey === rootKey || znodeKey.startsWith(`${rootKey}/`)
}

/** Returns a predicate that matches the keys of the direct children of `parentPath`. */
export function childMatcher(parentPath: string): (znodeKey: string) => boolean {
  const childPrefix = `${pathToZnodeKey(parentPath)}/`
  return key => key.startsWith(childPrefix) && key.length > childPrefix.length && !key.includes('/', childPrefix.length)
}
