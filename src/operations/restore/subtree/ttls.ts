// Keeps the TTLs of restored znodes. A server without TTLs must not get a lease that never ends.

import type { BatchClient } from '../../../clients/zookeeper/batch/client.ts'
import { writeAcl } from '../../../clients/zookeeper/batch/protocol.ts'
import { toZookeeperError, zookeeperErrorCodes } from '../../../clients/zookeeper/session/errors.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { withBatchClient } from '../../../cluster/discovery/zookeeper/zookeeper-batch-client.ts'
import { findOldestZookeeperVersion } from '../../../cluster/discovery/zookeeper/zookeeper-server.ts'
import { OPEN_ACL } from '../../../formats/zookeeper/acl.ts'
import { listAncestors } from '../../../formats/zookeeper/znode-path.ts'
import { createModes, supportsContainerZnodes } from './changes.ts'
import type { DesiredSubtree, DesiredZnode } from './desired-subtree.ts'

const hasTtl = ({ kind }: DesiredZnode): boolean => kind === 'ttl'

/** Returns the subtree as the servers can hold it. */
export async function fitTtlsToServers(ctx: ClusterContext, subtree: DesiredSubtree): Promise<DesiredSubtree> {
  if (!subtree.ancestors.some(hasTtl) && !subtree.znodes.values().some(hasTtl)) return subtree

  // 3.4 closes the connection for a request that it doesn't know.
  const knowsRequest = supportsContainerZnodes(await findOldestZookeeperVersion(ctx))
  if (knowsRequest && (await withBatchClient(ctx, askForTtls))) return subtree
  return leaveOutTtlZnodes(subtree)
}

/**
 * Asks for a znode with a TTL of 0, which no server creates. Its refusal shows whether `extendedTypesEnabled` is on
 * (apache/zookeeper PrepRequestProcessor.validateCreateRequest).
 */
function askForTtls(client: BatchClient): Promise<boolean> {
  const { promise, resolve, reject } = Promise.withResolvers<boolean>()
  client.ask(
    createModes.ttl.opCode,
    writer => {
      writer.string('/dcosctl').buffer(null)
      writeAcl(writer, OPEN_ACL)
      writer.int(createModes.ttl.flag).long(0n)
    },
    error => {
      if (error === zookeeperErrorCodes.badArguments) resolve(true)
      else if (error === zookeeperErrorCodes.unimplemented) resolve(false)
      else reject(toZookeeperError(error, 'asking for TTLs', ''))
    },
  )
  return promise
}

/** Treats TTL znodes like ephemeral ones. Those above a lasting znode would never have expired, so they stay. */
function leaveOutTtlZnodes(subtree: DesiredSubtree): DesiredSubtree {
  const all = [...subtree.znodes.values()]
  const neededParents = new Set(all.filter(znode => !hasTtl(znode)).flatMap(({ path }) => listAncestors(path)))
  const ttlPaths = all.filter(hasTtl).map(({ path }) => path)
  const leftOut = new Set(ttlPaths.filter(path => !neededParents.has(path)))

  const withoutTtl = (znode: DesiredZnode): DesiredZnode => (hasTtl(znode) ? { ...znode, kind: 'persistent' } : znode)
  return {
    ...subtree,
    znodes: new Map(all.filter(({ path }) => !leftOut.has(path)).map(znode => [znode.path, withoutTtl(znode)])),
    ancestors: subtree.ancestors.map(withoutTtl),
    withoutTtl: { leftOut, madePersistent: ttlPaths.filter(path => !leftOut.has(path)) },
  }
}
