// Remembers which ZooKeeper servers serve a tree of their own beside the ensemble. No session or backup may use them.
import type { ZookeeperServerState } from '../../../clients/zookeeper/session/four-letter.ts'
import type { NodeName } from '../../../plan/types.ts'
import { oncePerContext } from '../../context/cache.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { lacksPeers } from '../../ensemble/member-faults.ts'

type StrayContext = Pick<ClusterContext, 'cache' | 'file' | 'setupAtLogin' | 'changingMembers'>

const getSeenStrays = oncePerContext(() => new Set<NodeName>())

/** While a run grows an ensemble from one server, or shrinks it to one, that server is alone on purpose. */
export const mustHavePeers = ({ file, changingMembers }: StrayContext): boolean =>
  file.masters.length > 1 && !changingMembers?.size

/** Goes by the server's settings at the login, and by its last answer. */
export const isStray = (ctx: StrayContext, node: NodeName): boolean =>
  mustHavePeers(ctx) && (getSeenStrays(ctx).has(node) || lacksPeers(ctx.setupAtLogin?.get(node), ctx.file.members))

/** Records the mode in which a server has answered. */
export function noteWhetherStray(ctx: StrayContext, node: NodeName, { mode }: ZookeeperServerState): void {
  if (mode === 'standalone') getSeenStrays(ctx).add(node)
  else getSeenStrays(ctx).delete(node)
}

export const describeStray = (node: NodeName): string => `ZooKeeper on ${node} runs standalone, apart from the others`
