// Knows which paths of ZooKeeper a restore must not write, or only with care.
import type { ByteString } from '../../formats/zookeeper/jute.ts'
import { isAtOrBelow, ownPath } from '../../formats/zookeeper/znode-path.ts'

/** Belongs to the server, except for quotas. */
export const serverPath = '/zookeeper'
const quotas = '/zookeeper/quota/'
const quotaCounts = '/zookeeper_stats'

/**
 * Mesos' replicated logs register their members here with ephemeral znodes (mesos
 * `zookeeper/group.cpp`).
 * A restored one would be a member that never answers, and count for the quorum.
 */
export const memberships: readonly ByteString[] = ['/mesos/log_replicas', '/mesos/overlay_log_replicas']

export function isRestorable(path: ByteString): boolean {
  if (isAtOrBelow(path, ownPath)) return false
  if (isAtOrBelow(path, serverPath)) return path.startsWith(quotas)
  return !memberships.some(top => path !== top && isAtOrBelow(path, top))
}

/** Servers write these without transactions (DataTree.java, updateQuotaForPath). */
export const isCountedByServer = (path: ByteString): boolean => path.startsWith(quotas) && path.endsWith(quotaCounts)
