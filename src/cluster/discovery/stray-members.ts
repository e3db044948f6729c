// Remembers which ZooKeeper servers serve a tree of their own beside the ensemble. No session or backup may use them.
import type { ZookeeperServerState } from '../../clients/zookeeper/session/four-letter.ts'
import type { NodeName } from '../../plan/types.ts'
import { oncePerContext } from '../context/cache.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { lacksPeers } from '../ensemble/member-faults.ts'

type StrayContext = Pick<ClusterContext, 'cache' | 'file' | 'setupAtLogin' | 'changingMembers'>

const getSeenStrays = oncePerContext(() => new Set<NodeName>())

/** While a run grows an ensemble from one server, or shrinks it to one, that server is alone on purpose. */
const mustHavePeers = ({ file, changingMembers }: StrayContext): boolean =>
  file.masters.length > 1 && !changingMembers?.size

/** Goes by the server's settings at the login, and by its last answer. */
export const isStray = (ctx: StrayContext, node: NodeName): boolean =>
  mustHavePeers(ctx) && (getSeenStrays(ctx).has(node) || lacksPeers(ctx.setupAtLogin?.get(node), ctx.file.members))

/** Records a server's answer. With `standaloneEnabled=false`, one that lists only itself calls itself the leader. */
export function noteWhetherStray(ctx: StrayContext, node: NodeName, state: ZookeeperServerState): ZookeeperServerState {
  getSeenStrays(ctx).delete(node)
  const leadsOnlyItself =
    state.mode === 'leader' && isStray(ctx, node) && ctx.setupAtLogin?.get(node)?.servers.length === 1
  if (state.mode !== 'standalone' && !leadsOnlyItself) return state
  getSeenStrays(ctx).add(node)
  return { ...state, mode: 'standalone' }
}

export const describeStray = (node: NodeName): string => `ZooKeeper on ${node} runs standalone, apart from the others`
