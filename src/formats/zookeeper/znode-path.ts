// Compares znode paths, and defines dcosctl's own path.
import type { ByteString } from './jute.ts'

/** dcosctl's own subtree. It holds the cluster lock, so it must never be restored. */
export const dcosctlZnodePath = '/dcosctl'

/** The root counts as its own parent. */
export const getParentZnodePath = (path: ByteString): ByteString => path.slice(0, path.lastIndexOf('/')) || '/'
export const pathToByteString = (path: string): ByteString => Buffer.from(path, 'utf8').toString('latin1')

/** Returns `/a` and `/a/b` for `/a/b/c`. The root is left out because it always exists. */
export function listAncestors(path: ByteString): readonly ByteString[] {
  const parentSegments = path.split('/').slice(1, -1)
  return parentSegments.map((_, index) => `/${parentSegments.slice(0, index + 1).join('/')}`)
}

export const isAtOrBelow = (path: ByteString, subtreeRoot: ByteString): boolean =>
  path === subtreeRoot || subtreeRoot === '/' || path.startsWith(`${subtreeRoot}/`)

/** True if the path or one of its ancestors below the root is in the set. */
export function isAtOrBelowAny(path: ByteString, subtreeRoots: ReadonlySet<ByteString>): boolean {
  if (subtreeRoots.size === 0) return false
  for (let prefixEnd = path.length; prefixEnd > 0; prefixEnd = path.lastIndexOf('/', prefixEnd - 1))
    if (subtreeRoots.has(path.slice(0, prefixEnd))) return true
  return false
}
