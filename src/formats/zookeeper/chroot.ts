// Relates paths to a chroot. A chroot is the prefix of the server's paths, so it is empty if there is none.
import { isAtOrBelow } from './znode-path.ts'

/** Returns the znode that clients see as `/`. */
export const formatChroot = (chroot: string): string => chroot || '/'

/** Returns the path without the chroot, if it begins with that: whoever typed it may have meant the server's path. */
export const findPathWithoutChroot = (path: string, chroot: string): string | undefined =>
  chroot !== '' && isAtOrBelow(path, chroot) ? path.slice(chroot.length) || '/' : undefined
