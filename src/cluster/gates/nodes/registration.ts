// An agent registers with a master over two new connections, one each way. A firewall may allow only those that exist.

import { formatShortList } from '../../../base/text/format.ts'
import { shell, suggest } from '../../../base/text/suggestion.ts'
import { agentPort } from '../../../clients/mesos/agents.ts'
import { mesosMasterPort } from '../../../clients/mesos/master.ts'
import type { NodeName } from '../../../plan/types.ts'
import { failVerdict, passVerdict, unknownVerdict } from '../../../plan/verdict.ts'
import { type ClusterContext, listMasterNames } from '../../context/cluster-context.ts'
import { buildSudoExecCommand } from '../../dcos/units.ts'
import { probeConnections } from '../../next-start/mesos-problems.ts'
import { HostProbes } from '../../next-start/probes.ts'
import type { GateCheck } from '../checker.ts'

interface ProbedAgent {
  readonly node: NodeName
  readonly address: string
  readonly port: number
  readonly probes: HostProbes
}

/**
 * @returns which connection fails, and whether both could be tried
 * @throws connection errors
 */
export async function probeRegistration(
  ctx: ClusterContext,
  { node, address, port, probes }: ProbedAgent,
  master: NodeName,
): Promise<{ readonly failure: string | undefined; readonly wasTried: boolean }> {
  const masterPort = { host: ctx.nodes.get(master)?.address ?? '', port: mesosMasterPort }
  const [[toMaster], [toItself, toAgent]] = await Promise.all([
    probeConnections(probes, [masterPort]),
    ctx.hosts.host(master).then(ssh => probeConnections(new HostProbes(ssh), [masterPort, { host: address, port }])),
  ])
  const fails = (outcome: string | undefined): boolean => outcome !== undefined && outcome !== 'open'
  // A master that is down is left to other gates.
  if (fails(toItself)) return { failure: undefined, wasTried: false }
  const failure = fails(toMaster)
    ? `${node} can't connect to port ${mesosMasterPort} of ${master}: ${toMaster}`
    : fails(toAgent)
      ? `${master} can't connect to port ${port} of ${node}: ${toAgent}`
      : undefined
  return { failure, wasTried: toMaster !== undefined && toAgent !== undefined }
}

/** After its maintenance, an agent registers as soon as the present leader gets through. Any master may lead next. */
export const mastersReachAgentCheck: GateCheck<'masters-reach-agent'> = async ({ node }, ctx) => {
  const expected = 'new connections to and from every master'
  const host = await ctx.hosts.host(node)
  const agent = { node, address: host.address, port: agentPort, probes: new HostProbes(host) }
  const results = await Promise.all(
    listMasterNames(ctx).map(master => probeRegistration(ctx, agent, master).catch(() => undefined)),
  )
  const failures = results.flatMap(result => result?.failure ?? [])
  if (failures.length > 0) {
    const suggestion = suggest`allow that, also after a boot, or the next leader loses ${node}; see the firewall's rules:  ${buildSudoExecCommand([node], shell`iptables-save`)}`
    return failVerdict(formatShortList(failures, '; '), expected, suggestion)
  }
  const triedCount = results.filter(result => result?.wasTried).length
  if (triedCount > 0) return passVerdict(`tried with ${triedCount} of ${results.length} masters`, expected)
  return unknownVerdict('no master could try them', expected)
}
