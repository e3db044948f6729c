// Compares znode paths, and defines dcosctl's own path.
import type { ByteString } from './jute.ts'

/** dcosctl's own subtree. It holds the cluster lock, so it must never be restored. */
export const dcosctlZnodePath = '/dcosctl'

/** The root counts as its own parent. */
export const getParentZnodePath = (path: ByteString): ByteString => path.slice(0, path.lastIndexOf('/')) || '/'

export const isAtOrBelow = (path: ByteString, top: ByteString): boolean =>
  path === top || top === '/' || path.startsWith(`${top}/`)
