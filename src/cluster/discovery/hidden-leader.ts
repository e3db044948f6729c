// Recognizes a leader that takes no clients. With leaderServes=no, it answers `srvr` like a server without a quorum.
import { readScript } from '../../base/shell/script.ts'
import type { ZookeeperServerState } from '../../clients/zookeeper/session/four-letter.ts'
import type { NodeName } from '../../plan/types.ts'
import { type ClusterContext, listMasterNames } from '../context/cluster-context.ts'
import { getZookeeperProperty } from '../ensemble/installation.ts'

const listensScript = readScript(import.meta, 'scripts/is-listening.sh')

/**
 * Returns the node's state if it is such a leader: only a leader listens on its quorum port, and a server follows only
 * while it has a leader with a quorum. The zxid is that of the newest follower, which the leader has too.
 * @param query sends `srvr` to a node
 */
export async function findHiddenLeaderState(
  ctx: Pick<ClusterContext, 'hosts' | 'file' | 'setupAtLogin'>,
  node: NodeName,
  query: (other: NodeName) => Promise<ZookeeperServerState>,
): Promise<ZookeeperServerState | undefined> {
  const setup = ctx.setupAtLogin?.get(node)
  const port = setup?.servers.find(({ id }) => id === setup.myid)?.quorumPort
  if (!setup || port === undefined || getZookeeperProperty(setup, 'leaderServes') !== 'no') return undefined
  const options = { purpose: 'checking whether it leads', as: 'login', variables: { port }, timeoutMs: 10_000 } as const
  if ((await (await ctx.hosts.host(node)).run(listensScript, options)).exit !== 0) return undefined
  const answers = await Promise.allSettled(
    listMasterNames(ctx).flatMap(other => (other === node ? [] : [query(other)])),
  )
  const others = answers.flatMap(answer => (answer.status === 'fulfilled' ? [answer.value] : []))
  const [newest] = others.filter(({ mode }) => mode === 'follower').toSorted((a, b) => Number(b.zxid - a.zxid))
  if (!newest || others.some(({ mode }) => mode === 'leader')) return undefined
  return { mode: 'leader', zxid: newest.zxid, version: undefined, takesNoClients: true }
}
