// Discovers the nodes of a cluster from one of its masters.

import { isIPv4 } from 'node:net'
import { because, DcosctlError } from '../../base/errors.ts'
import { mapParallel, nodesAtOnce } from '../../base/parallel.ts'
import { toOperatorError } from '../../cli/operator-error.ts'
import { registeredAgents } from '../../clients/mesos/agents.ts'
import { clusterName, leaderAccordingTo } from '../../clients/mesos/master.ts'
import { SudoRefused } from '../../clients/ssh/errors.ts'
import type { Host, RunAs } from '../../clients/ssh/host.ts'
import { quoteIfNeeded } from '../../clients/ssh/quote.ts'
import { bootstrapName, serviceOn } from '../../cluster/context/world.ts'
import { clusterStatus } from '../../cluster/dcos/exhibitor.ts'
import { clusterIdFile } from '../../cluster/dcos/master-files.ts'
import { describeHangingDetectIp, detectIpFile, nodeScript, readNode, sayNoAddress } from '../../cluster/dcos/node.ts'
import { isStrictScript, noStrictMode } from '../../cluster/dcos/strict-mode.ts'
import { type Asker, processesOn } from '../../cluster/ensemble/installation.ts'
import { isAddress, namesOf } from '../../plan/facts/node-name.ts'
import { compareNames } from '../../plan/facts/ranks.ts'
import { type DiscoveredEnsemble, discoverEnsemble } from './ensemble.ts'
import { type Access, Logins, throwFirst } from './logins.ts'

export interface Input extends Access {
  /** The host to ask first. */
  readonly master: string
  /** The kind of cluster that the operator expects. What actually runs on the host takes precedence. */
  readonly expected: 'dcos' | 'zookeeper'
  /** ZooKeeper's client port, to choose a server if the host runs several. */
  readonly clientPort: number | undefined
  /** The known_hosts file that confirmed keys are saved to. */
  readonly newKnownHosts: string
}

interface FoundNode {
  readonly name: string
  readonly address: string
  /** The host to connect to, if it isn't the address. */
  readonly host?: string
}

interface SeenNode extends Omit<FoundNode, 'name'> {
  readonly hostname: string
}

export interface DiscoveredCluster {
  readonly clusterId: string
  /** The cluster's name in Mesos; undefined if it has none. */
  readonly clusterName: string | undefined
  readonly masters: readonly FoundNode[]
  readonly agents: readonly FoundNode[]
  readonly access: Access
  /** The address of the master through which the other nodes are reached. */
  readonly jumpMaster: string | undefined
}

const timeoutMs = 30_000

/**
 * Discovers the cluster or ensemble that a host belongs to.
 * @throws DcosctlError REFUSED if the host is neither a DC/OS master nor runs ZooKeeper, or a node can't be reached
 */
export async function discover(
  input: Input,
  say: (text: string) => void,
): Promise<DiscoveredCluster | DiscoveredEnsemble> {
  const logins = new Logins(input.master, input, input.newKnownHosts, say)
  try {
    say(`Asking ${input.master} …`)
    const host = await logins.reachFirst()
    const as = await whoAsks(host, say)
    const { roles } = readNode((await host.run(nodeScript, { purpose: 'reading its role', as, timeoutMs })).stdout)
    const isEnsemble =
      input.expected === 'zookeeper'
        ? !roles.includes('master')
        : roles.length === 0 && (await processesOn(host, as)).processes.length > 0
    return await (isEnsemble ? discoverEnsemble(logins, as, input.clientPort, say) : ask(logins, as, say))
  } catch (error) {
    throw withoutClusterFile(toOperatorError(error), input)
  } finally {
    await logins.close()
  }
}

/** Removes hints to run other dcosctl commands, because they need the cluster file that was not written. */
function withoutClusterFile(error: Error, { master, expected }: Input): Error {
  if (!(error instanceof DcosctlError)) return error
  const { code, message, state, next } = error
  const possible = next.filter(line => !/ {2}dcosctl (?!init)/.test(line))
  const look = `see which services of DC/OS run there:  ssh ${quoteIfNeeded(master)} systemctl list-units --all 'dcos-*'`
  const advice = possible.length > 0 || next.length === 0 || expected === 'zookeeper' ? possible : [look]
  return new DcosctlError(code, { what: message, ...(state && { state }), next: advice, cause: error })
}

async function ask(hosts: Logins, as: RunAs, say: (text: string) => void): Promise<DiscoveredCluster> {
  const first = hosts.first.name
  const host = await hosts.host(first)
  const { clusterId, detectIp } = await askMaster(host, as)
  if ((await host.run(isStrictScript, { purpose: 'checking for strict mode', as, timeoutMs })).exit === 0)
    throw refuse(noStrictMode)
  if (detectIp !== first) await hosts.reachFirst(detectIp)
  const rows = await clusterStatus(serviceOn({ hosts }, first, 'exhibitor'))
  const addresses = [...new Set([...rows.map(({ hostname }) => hostname), detectIp])]
  say(`Masters: ${addresses.join(', ')}.`)

  throwFirst(await hosts.reachOthers(addresses.filter(address => address !== detectIp)))
  const nameOf = (address: string) => (address === detectIp ? first : address)
  const masters = await mapParallel(addresses, nodesAtOnce, async address => {
    const master = await hosts.host(nameOf(address))
    const its = await askMaster(master, as)
    if (its.clusterId !== clusterId)
      throw refuse(`${master.name} belongs to cluster ${its.clusterId}, ${first} to ${clusterId}.`)
    if (its.detectIp !== address)
      throw wrongAddress(master.name, `${its.detectIp}, but the other masters know it as ${address}`)
    return { hostname: await hostName(master), address, ...(master.name === address ? {} : { host: master.name }) }
  })
  const leader = await leaderAccordingTo(serviceOn({ hosts }, first, 'mesos'))
  const mesos = serviceOn({ hosts }, nameOf(addresses.find(address => address === leader) ?? detectIp), 'mesos')
  const [name, listed] = await Promise.all([clusterName(mesos), registeredAgents(mesos)])
  say(`Agents: ${listed.length}.`)
  const agents = await discoverAgents(
    hosts,
    listed.map(({ address }) => address),
    say,
  )
  const names = namesOf([...masters, ...agents], [bootstrapName])
  const named = (nodes: readonly SeenNode[]): readonly FoundNode[] =>
    nodes
      .map(({ hostname, ...node }) => ({ name: names.get(node.address) ?? hostname, ...node }))
      .toSorted((a, b) => compareNames(a.name, b.name))
  const jumpMaster = hosts.first.jump === 'none' ? detectIp : undefined
  return {
    clusterId,
    clusterName: name,
    masters: named(masters),
    agents: named(agents),
    access: hosts.access,
    jumpMaster,
  }
}

/** Logs in to the agents to read their names. Unreachable ones are left out; dcosctl finds them later through Mesos. */
async function discoverAgents(
  hosts: Logins,
  listed: readonly string[],
  say: (text: string) => void,
): Promise<SeenNode[]> {
  // While Mesos waits for an agent to re-register, it only knows the host name that the agent chose.
  const addresses = listed.filter(isAddress)
  if (addresses.length < listed.length)
    say(`Not added to the file, because Mesos still waits for them: ${listed.length - addresses.length}.`)
  const failures = await hosts.reachOthers(addresses)
  for (const [address, why] of failures)
    say(`Not added to the file, because it can't be reached: ${address}: ${because(why)}`)
  const reached = addresses.filter(address => !failures.has(address))
  return mapParallel(reached, nodesAtOnce, async address => ({
    hostname: await hostName(await hosts.host(address)),
    address,
  }))
}

/** Returns `root` if sudo works without a password, else `login`. Only the cluster file can supply a password. */
async function whoAsks(host: Host, say: (text: string) => void): Promise<Asker> {
  try {
    await host.run('true', { purpose: 'trying sudo', as: 'root', timeoutMs })
    return 'root'
  } catch (error) {
    if (!(error instanceof SudoRefused)) throw error
    say([`Note: ${error.message}. Before other commands:`, ...error.next].join('\n  * '))
    return 'login'
  }
}

/** Returns the host name without its domain. */
async function hostName(host: Host): Promise<string> {
  return (await host.run('hostname -s', { purpose: 'reading its host name', as: 'login', timeoutMs })).stdout.trim()
}

async function askMaster(host: Host, as: RunAs): Promise<{ readonly clusterId: string; readonly detectIp: string }> {
  const { roles, clusterId, detectIp, detectIpHangs } = readNode(
    (await host.run(nodeScript, { purpose: 'identifying the node', as, timeoutMs })).stdout,
  )
  if (!roles.includes('master'))
    throw refuse(`${host.name} is not a DC/OS master: its role is ${roles.join(' and ') || 'none'}.`)
  if (!clusterId) throw refuse(`${host.name} can't be identified: /${clusterIdFile} is missing.`)
  if (detectIpHangs) throw new DcosctlError('REFUSED', describeHangingDetectIp(host.name))
  if (!detectIp || !isIPv4(detectIp)) throw wrongAddress(host.name, sayNoAddress(detectIp))
  return { clusterId, detectIp }
}

const wrongAddress = (node: string, printed: string): DcosctlError =>
  refuse(`detect_ip on ${node} prints ${printed}.`, `on ${node}, correct ${detectIpFile}`)

const refuse = (what: string, ...next: readonly string[]): DcosctlError =>
  new DcosctlError('REFUSED', { what, state: 'Nothing was written.', next })
