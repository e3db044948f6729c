// Recognizes a leader that is a quorum by itself: with `standaloneEnabled=false`, it was started with only its own line.
// Its answer to `srvr` is that of any leader, and zoo.cfg may have got the other lines back since.
import { setTimeout as pause } from 'node:timers/promises'
import { readScript } from '../../../base/shell/script.ts'
import type { ZookeeperServerState } from '../../../clients/zookeeper/session/four-letter.ts'
import { getTickMs } from '../../../formats/zookeeper/zoo-cfg.ts'
import { containsQuorum } from '../../../plan/facts/quorum.ts'
import type { NodeName } from '../../../plan/types.ts'
import { getOrFetch, oncePerContext } from '../../context/cache.ts'
import type { ClusterContext } from '../../context/cluster-context.ts'
import { listZookeeperVoters } from '../../context/kind.ts'
import { lacksPeers } from '../../ensemble/member-faults.ts'
import { mustHavePeers } from './stray-members.ts'

export const lacksFollowersScript = readScript(import.meta, 'scripts/lacks-followers.sh')

const getAnswerByTerm = oncePerContext(() => new Map<string, Promise<boolean>>())

/**
 * Looks at the leader's host once in each epoch.
 * @param askAgain sends `srvr`
 */
export async function leadsOnlyItself(
  ctx: Pick<ClusterContext, 'hosts' | 'cache' | 'file' | 'setupAtLogin' | 'changingMembers'>,
  node: NodeName,
  { mode, zxid }: ZookeeperServerState,
  askAgain: () => Promise<ZookeeperServerState>,
): Promise<boolean> {
  const setup = ctx.setupAtLogin?.get(node)
  if (mode !== 'leader' || !setup || !mustHavePeers(ctx)) return false
  if (setup.servers.length === 1) return lacksPeers(setup, ctx.file.members)
  const port = setup.servers.find(({ id }) => id === setup.myid)?.quorumPort
  const mayLeadAlone = setup.settings.has('oraclePath') || containsQuorum(listZookeeperVoters(ctx), [node])
  // The host does not show the connections of a container that has a network of its own.
  if (port === undefined || mayLeadAlone || setup.container?.hasHostNetwork === false) return false

  const options = {
    purpose: 'looking for its followers',
    runAs: 'login',
    variables: { port },
    timeoutMs: 10_000,
  } as const
  const lacksFollowers = async () =>
    (await (await ctx.hosts.host(node)).run(lacksFollowersScript, options)).stdout.trim() === 'alone'
  const epoch = zxid >> 32n
  return getOrFetch(getAnswerByTerm(ctx), `${node} ${epoch}`, async () => {
    if (!(await lacksFollowers())) return false
    // One that has just lost its followers gives up at its next tick (Leader.java).
    await pause(2 * getTickMs(setup.settings))
    const later = await askAgain()
    return later.mode === 'leader' && later.zxid >> 32n === epoch && lacksFollowers()
  })
}
