// Suggests what to do about ZooKeeper servers that are out of the quorum.

import { setTimeout as pause } from 'node:timers/promises'
import { quoteIfNeeded } from '../../clients/ssh/quote.ts'
import type { NodeName } from '../../plan/types.ts'
import { isEnsemble, memberNamed } from '../context/kind.ts'
import type { World } from '../context/world.ts'
import { readSaid, sayFunction } from '../dcos/said.ts'
import { dcosData } from '../dcos/service-data.ts'
import { asRootOn, logOf, logsOf, restartOn } from '../dcos/units.ts'
import { adviseOnMember } from '../ensemble/server.ts'
import { serverState, WaitsForQuorum } from './zookeeper-server.ts'

/**
 * Looks for two causes: a disk with under 1 MB free, and a clock out of sync, which keeps the unit from starting
 * (dcos/dcos#3594).
 */
export const hostCausesScript = `${sayFunction}
say full "$(df -Pk ${dcosData} / | awk 'NR > 1 && $4 < 1024 { print $6; exit }')"
say clock "$(timeout 5 ${logOf('zookeeper')} --quiet --no-pager --output=cat --since='2 minutes ago' 2>/dev/null |
  tail -n 20 | grep -m 1 'Time is not synchronized')"`

type Nodes = Pick<World, 'hosts' | 'file'>

/** Returns a suggestion if the host itself is at fault, in which case neither a restart nor a rebuild helps. */
export async function adviseOnHost({ hosts }: Nodes, node: NodeName): Promise<string | undefined> {
  try {
    const host = await hosts.host(node)
    const { value } = readSaid(
      (await host.run(hostCausesScript, { purpose: 'looking for causes', as: 'root', timeoutMs: 10_000 })).stdout,
    )
    const full = value('full')
    if (full?.startsWith('/'))
      return `free space on ${node}, since ${quoteIfNeeded(full)} is full; what fills it:  dcosctl disk ${node}`
    return (
      value('clock') &&
      `synchronize the clock of ${node}, and ZooKeeper starts by itself:  ${asRootOn([node], 'timedatectl set-ntp true')}`
    )
  } catch {
    return undefined // Other checks report why the node can't be reached.
  }
}

/** A server that is waiting for a quorum answers at once, and we have already waited for a frozen one. */
const answerTimeoutMs = 2000

/** Returns true if the server is running and only lacks a quorum. */
export const waitsForQuorum = (world: Nodes, node: NodeName): Promise<boolean> =>
  Promise.race([
    serverState(world, node).then(
      () => false,
      (error: unknown) => error instanceof WaitsForQuorum,
    ),
    pause(answerTimeoutMs, false, { ref: false }),
  ])

/** Never suggests restarting a server that only lacks a quorum, like the third server when two of three are down. */
export async function adviseOnZookeeper(world: Nodes, out: readonly NodeName[]): Promise<string> {
  const servers = await Promise.all(
    out.map(async node => {
      const [advice, waits] = await Promise.all([
        isEnsemble(world) ? undefined : adviseOnHost(world, node),
        waitsForQuorum(world, node),
      ])
      return { node, advice, waits }
    }),
  )
  const down = servers.find(({ waits }) => !waits)
  if (isEnsemble(world))
    return down
      ? adviseOnMember(memberNamed(world, down.node))
      : 'ZooKeeper runs; make sure that the members reach each other on the ports of their server lines'
  if (down) return down.advice ?? restartOn(down.node, 'zookeeper')
  const look = `ZooKeeper runs; see why it can't agree on a leader (ports 2888 and 3888):  ${logsOf('zookeeper', ...out)}`
  return servers.find(({ advice }) => advice)?.advice ?? look
}
