// Suggests what to do about ZooKeeper servers that are out of the quorum.

import { setTimeout as pause } from 'node:timers/promises'
import { shellQuoteIfNeeded } from '../../clients/ssh/quote.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { getEnsembleMember, isEnsemble } from '../context/kind.ts'
import { keyValueShellFunction, parseKeyValues } from '../dcos/key-values.ts'
import { dcosDataDir } from '../dcos/service-data.ts'
import { buildJournalctlCommand, buildNodeLogsCommand, buildRestartHint, buildSudoExecCommand } from '../dcos/units.ts'
import { suggestMemberFix } from '../ensemble/server.ts'
import { AwaitingQuorumError, fetchZookeeperState } from './zookeeper-server.ts'

/**
 * Looks for two causes: a disk with under 1 MB free, and a clock out of sync, which keeps the unit from starting
 * (dcos/dcos#3594).
 */
export const hostFaultsScript = `${keyValueShellFunction}
say full "$(df -Pk ${dcosDataDir} / | awk 'NR > 1 && $4 < 1024 { print $6; exit }')"
say clock "$(timeout 5 ${buildJournalctlCommand('zookeeper')} --quiet --no-pager --output=cat --since='2 minutes ago' 2>/dev/null |
  tail -n 20 | grep -m 1 'Time is not synchronized')"`

type HostsContext = Pick<ClusterContext, 'hosts' | 'file'>

/** Returns a suggestion if the host itself is at fault, in which case neither a restart nor a rebuild helps. */
export async function suggestHostFix({ hosts }: HostsContext, node: NodeName): Promise<string | undefined> {
  try {
    const host = await hosts.host(node)
    const { value } = parseKeyValues(
      (await host.run(hostFaultsScript, { purpose: 'looking for causes', as: 'root', timeoutMs: 10_000 })).stdout,
    )
    const full = value('full')
    if (full?.startsWith('/'))
      return `free space on ${node}, since ${shellQuoteIfNeeded(full)} is full; what fills it:  dcosctl disk ${node}`
    return (
      value('clock') &&
      `synchronize the clock of ${node}, and ZooKeeper starts by itself:  ${buildSudoExecCommand([node], 'timedatectl set-ntp true')}`
    )
  } catch {
    return undefined // Other checks report why the node can't be reached.
  }
}

/** A server that is waiting for a quorum answers at once, and we have already waited for a frozen one. */
const answerTimeoutMs = 2000

/** Returns true if the server is running and only lacks a quorum. */
export const isWaitingForQuorum = (ctx: HostsContext, node: NodeName): Promise<boolean> =>
  Promise.race([
    fetchZookeeperState(ctx, node).then(
      () => false,
      (error: unknown) => error instanceof AwaitingQuorumError,
    ),
    pause(answerTimeoutMs, false, { ref: false }),
  ])

/** Never suggests restarting a server that only lacks a quorum, like the third server when two of three are down. */
export async function suggestZookeeperFix(ctx: HostsContext, out: readonly NodeName[]): Promise<string> {
  const servers = await Promise.all(
    out.map(async node => {
      const [advice, waits] = await Promise.all([
        isEnsemble(ctx) ? undefined : suggestHostFix(ctx, node),
        isWaitingForQuorum(ctx, node),
      ])
      return { node, advice, waits }
    }),
  )
  const down = servers.find(({ waits }) => !waits)
  if (isEnsemble(ctx))
    return down
      ? suggestMemberFix(getEnsembleMember(ctx, down.node))
      : 'ZooKeeper runs; make sure that the members reach each other on the ports of their server lines'
  if (down) return down.advice ?? buildRestartHint(down.node, 'zookeeper')
  const look = `ZooKeeper runs; see why it can't agree on a leader (ports 2888 and 3888):  ${buildNodeLogsCommand('zookeeper', ...out)}`
  return servers.find(({ advice }) => advice)?.advice ?? look
}
