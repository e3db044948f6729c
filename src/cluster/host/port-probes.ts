import { readScript } from '../../base/shell/script.ts'
import { parseKeyValues } from '../dcos/key-values.ts'
import { type FirewallRules, isRejectedByFirewall, parseFirewallRules } from './firewall-rules.ts'

export interface ProbeTarget {
  readonly host: string
  readonly port: number
  /** Is sent before the connection is closed, to a server that would otherwise log a warning. */
  readonly greeting?: string
}

export const probePortsScript = readScript(import.meta, 'scripts/probe-ports.sh')

export const toProbeArgument = ({ host, port, greeting }: ProbeTarget): string =>
  [host, port, ...(greeting ? [greeting] : [])].join('/')

/** Bash's words for a failed connection, and ours. Others, as from a missing program, prove nothing. */
const failures = {
  'no answer': 'no answer',
  'Connection timed out': 'no answer',
  'Connection refused': 'refused',
  'No route to host': 'no route to host',
  'Network is unreachable': 'no route to host',
  'Operation not permitted': 'not permitted',
  'Permission denied': 'not permitted',
  // Also what a `blackhole` route gives.
  'Invalid argument': 'unknown name or no route',
} as const

export type ProbeFailure = (typeof failures)[keyof typeof failures]
const failuresByMessage: ReadonlyMap<string, ProbeFailure> = new Map(Object.entries(failures))

/** What a host has seen of the network. */
export interface HostNetwork {
  readonly address: string
  readonly openPorts: ReadonlySet<number>
  readonly firewallRules: FirewallRules
  /** Returns undefined if the connection was not tried. */
  getOutcome(target: ProbeTarget): 'open' | ProbeFailure | undefined
}

/** Parses the output of the functions of scripts/ports.sh. */
export function parseHostNetwork(ownAddress: string, output: string): HostNetwork {
  const { getValues } = parseKeyValues(output)
  const messageByTarget = new Map(
    [...output.matchAll(/^(?:bash: (?:line \d+: )?)?\/dev\/tcp\/(\S+): (.+)$/gm)].map(([, at, reason]) => [at, reason]),
  )
  return {
    address: ownAddress,
    openPorts: new Set(getValues('listening').map(hexPort => Number.parseInt(hexPort, 16))),
    firewallRules: parseFirewallRules(getValues('rule')),
    getOutcome({ host, port }) {
      const bashConnectMessage = messageByTarget.get(`${host}/${port}`) ?? ''
      return bashConnectMessage === 'open' ? bashConnectMessage : failuresByMessage.get(bashConnectMessage)
    },
  }
}

/**
 * Returns why `sourceNetwork` can't connect to a port that a running service on `destinationNetwork` opens only at
 * times, as ZooKeeper does when it leads. While it is closed, a refusal is normal, and only their rules can show a
 * firewall.
 */
export function findFailureAtOccasionalPort(
  sourceNetwork: HostNetwork,
  destinationNetwork: HostNetwork,
  probeTarget: ProbeTarget,
): ProbeFailure | 'rejected by iptables' | undefined {
  const probeOutcome = sourceNetwork.getOutcome(probeTarget)
  if (probeOutcome === 'open') return undefined
  if (probeOutcome !== 'refused' || destinationNetwork.openPorts.has(probeTarget.port)) return probeOutcome
  const packet = { sourceIp: sourceNetwork.address, destinationIp: destinationNetwork.address, port: probeTarget.port }
  return isRejectedByFirewall(sourceNetwork.firewallRules, 'OUTPUT', packet) ||
    isRejectedByFirewall(destinationNetwork.firewallRules, 'INPUT', packet)
    ? 'rejected by iptables'
    : undefined
}
