// Looks at a server that shall leave: who its clients are, or whether it is really dead.

import { refusedError } from '../../../base/errors.ts'
import { readScript } from '../../../base/shell/script.ts'
import { formatShortList } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { runScriptOrThrow } from '../../../clients/ssh/run-or-throw.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { getEnsembleMember } from '../../../cluster/context/ensemble-kind.ts'
import { parseHostNetwork, probePortsScript, toProbeArgument } from '../../../cluster/host/port-probes.ts'
import { normalizeHost } from '../../../formats/zookeeper/zoo-cfg.ts'
import type { IsDeadCheck } from '../../../plan/checks.ts'
import type { ListedServer } from '../../../plan/server-lines.ts'
import type { NodeName } from '../../../plan/types.ts'

const listClientsScript = readScript(import.meta, 'scripts/list-clients.sh')

/** The kernel prints each 32 bits with the lowest byte first, and Java has IPv4 addresses in their IPv6 form. */
function decodeAddress(addressHex: string): string {
  const ipBytes = Buffer.from(addressHex.replace(/^0{16}FFFF0000/, ''), 'hex').swap32()
  return ipBytes.length === 4 ? ipBytes.join('.') : normalizeHost(ipBytes.toString('hex').replaceAll(/.{4}\B/g, '$&:'))
}

/** Returns a sentence, or nothing if it has no clients. It asks the kernel, since servers refuse `cons` by default. */
export async function describeClients(ctx: ClusterContext, node: NodeName): Promise<readonly string[]> {
  const { clientPort, secureClientPort } = ctx.setupAtLogin?.get(node) ?? {}
  const clientPortArgs = [getEnsembleMember(ctx, node).clientPort, clientPort, secureClientPort].flatMap(
    clientPortNumber => clientPortNumber?.toString() ?? [],
  )
  const options = { runAs: 'root', args: clientPortArgs, timeoutMs: 30_000 } as const
  const hexLines = await runScriptOrThrow(await ctx.hosts.host(node), 'listing its clients', listClientsScript, options)
  const clientAddresses = new Set(hexLines.match(/^([\dA-F]{8}|[\dA-F]{32})$/gm)?.map(decodeAddress))
  return clientAddresses.size > 0 ? [`${node} has clients on ${formatShortList([...clientAddresses].toSorted())}.`] : []
}

/** Returns the question whether a server that dcosctl can't log in to is dead. The member `from` tries its election port. */
export const buildIsDeadCheck = (
  from: NodeName,
  { name, electionPort }: ListedServer,
  hosts: readonly string[],
): IsDeadCheck => ({
  type: 'server-is-dead',
  node: name,
  from,
  hosts: [...new Set(hosts)],
  port: electionPort,
})

/** Returns undefined if the probe has not run. */
export async function probeIsDead(
  ctx: ClusterContext,
  { from, hosts, port }: IsDeadCheck,
): Promise<boolean | undefined> {
  const targets = hosts.map(host => ({ host, port }))
  const options = { runAs: 'login', args: targets.map(toProbeArgument), timeoutMs: 30_000 } as const
  const output = await runScriptOrThrow(await ctx.hosts.host(from), 'trying its port', probePortsScript, options)
  const outcomes = targets.map(parseHostNetwork(from, output).getOutcome)
  return outcomes.includes(undefined) ? undefined : !outcomes.includes('open')
}

/** @throws DcosctlError REFUSED if the server answers, or the probe can't run */
export async function assertServerIsDead(ctx: ClusterContext, check: IsDeadCheck): Promise<void> {
  const { node, from } = check
  const isDead = await probeIsDead(ctx, check)
  if (isDead === undefined)
    throw refusedError(
      `dcosctl can't log in to ${node}, and ${from} could not try whether it is dead.`,
      `${from} needs timeout and bash, and socat or ncat if that has no /dev/tcp`,
    )
  if (!isDead)
    throw refusedError(
      `dcosctl can't log in to ${node}, but its ZooKeeper still answers ${from}.`,
      suggest`stop it yourself, or see why the login fails:  dcosctl node exec ${node} -- true`,
    )
}
