// Compares znode paths, and defines dcosctl's own path.
import type { ByteString } from './jute.ts'

/** dcosctl's own subtree. It holds the cluster lock, so it must never be restored. */
export const dcosctlZnodePath = '/dcosctl'

/** True for a path below `/` that belongs to neither dcosctl nor, without a chroot, ZooKeeper. */
export const isApplicationPath = (path: ByteString, chroot: string): boolean =>
  path.length > 1 && !isAtOrBelow(path, dcosctlZnodePath) && (chroot !== '' || !isAtOrBelow(path, '/zookeeper'))

export const isTopLevelApplicationPath = (path: ByteString, chroot: string): boolean =>
  path.lastIndexOf('/') === 0 && isApplicationPath(path, chroot)

/** Returns `/a` for `/a/b/c`. */
export const getTopLevelPath = (path: ByteString): ByteString => path.split('/', 2).join('/')

/** The root counts as its own parent. */
export const getParentZnodePath = (path: ByteString): ByteString => path.slice(0, path.lastIndexOf('/')) || '/'
export const pathToByteString = (path: string): ByteString => Buffer.from(path, 'utf8').toString('latin1')

/** Returns `/a` and `/a/b` for `/a/b/c`. The root is left out because it always exists. */
export function listAncestors(path: ByteString): readonly ByteString[] {
  const parentSegments = path.split('/').slice(1, -1)
  return parentSegments.map((_, segmentIndex) => `/${parentSegments.slice(0, segmentIndex + 1).join('/')}`)
}

export const isAtOrBelow = (path: ByteString, subtreeRootPath: ByteString): boolean =>
  path === subtreeRootPath || subtreeRootPath === '/' || path.startsWith(`${subtreeRootPath}/`)

/** True if the path or one of its ancestors below the root is in the set. */
export function isAtOrBelowAny(path: ByteString, subtreeRootPaths: ReadonlySet<ByteString>): boolean {
  if (subtreeRootPaths.size === 0) return false
  for (let ancestorEnd = path.length; ancestorEnd > 0; ancestorEnd = path.lastIndexOf('/', ancestorEnd - 1))
    if (subtreeRootPaths.has(path.slice(0, ancestorEnd))) return true
  return false
}
