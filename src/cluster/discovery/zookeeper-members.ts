// Asks all ZooKeeper servers for their state.

import { because } from '../../base/errors.ts'
import { leads } from '../../clients/zookeeper/session/four-letter.ts'
import { hasCaughtUp, type Member } from '../../plan/facts/zookeeper-members.ts'
import type { NodeName } from '../../plan/types.ts'
import { observes } from '../context/kind.ts'
import type { World } from '../context/world.ts'
import { provesDown } from './outage.ts'
import { serverState } from './zookeeper-server.ts'

type Hosts = Pick<World, 'hosts' | 'file'>
type Seen = Awaited<ReturnType<typeof serverState>> | { readonly why: string; readonly stands: 'out' | 'unknown' }

/**
 * Reads the leader's zxid before asking the followers again, so that a follower that is in sync has reached it by then.
 */
export async function zookeeperMembers(world: Hosts, names: readonly NodeName[]): Promise<readonly Member[]> {
  const seen = await Promise.all(names.map(async name => ({ name, state: await look(world, name) })))
  const leader = seen.map(({ state }) => state).find(state => 'mode' in state && leads(state.mode))
  const written = leader && 'zxid' in leader ? leader.zxid : 0n
  return Promise.all(
    seen.map(async ({ name, state }): Promise<Member> => {
      if ('mode' in state && leads(state.mode)) return { name, stands: 'leads' }
      const now = 'why' in state ? state : await look(world, name)
      if ('why' in now) return { name, ...now }
      if (now.mode !== (observes(world, name) ? 'observer' : 'follower')) return { name, stands: 'out', why: now.mode }
      return { name, stands: hasCaughtUp(now.zxid, written) ? 'in-sync' : 'behind' }
    }),
  )
}

const look = (world: Hosts, name: NodeName): Promise<Seen> =>
  serverState(world, name).catch((error: unknown) => ({
    why: because(error),
    stands: provesDown(error) ? 'out' : 'unknown',
  }))
