// Discovers the nodes of a cluster from one of its masters.

import { isIPv4 } from 'node:net'
import { DcosctlError, errorMessage } from '../../base/errors.ts'
import { mapParallel, maxParallelNodes } from '../../base/parallel.ts'
import type { Reporter } from '../../base/reporter.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { fetchRegisteredAgents } from '../../clients/mesos/agents.ts'
import { fetchMesosClusterName, fetchReportedLeader, mesosMasterPort } from '../../clients/mesos/master.ts'
import { SudoRefusedError } from '../../clients/ssh/errors.ts'
import type { Host, RunAs } from '../../clients/ssh/host.ts'
import { bootstrapHostName, createNodeServiceHttpClient } from '../../cluster/context/cluster-context.ts'
import { fetchExhibitorStatus } from '../../cluster/dcos/exhibitor.ts'
import { clusterIdFile } from '../../cluster/dcos/master-files.ts'
import {
  describeBadDetectIpOutput,
  describeHangingDetectIp,
  detectIpFile,
  nodeStatusScript,
  parseNodeStatus,
} from '../../cluster/dcos/node.ts'
import { detectStrictModeScript, strictModeUnsupportedMessage } from '../../cluster/dcos/strict-mode.ts'
import { type InspectionUser, listZookeeperProcesses } from '../../cluster/ensemble/installation.ts'
import { hasServers } from '../../cluster/ensemble/processes.ts'
import { isLoopbackHost } from '../../formats/zookeeper/zoo-cfg.ts'
import { assignNodeNames, isIpv4Address } from '../../plan/facts/node-name.ts'
import { compareNamesNaturally } from '../../plan/facts/ranks.ts'
import { findBootstrapHost } from './bootstrap-host.ts'
import type { DiscoveredPorts } from './client-ports.ts'
import { type DiscoveredEnsemble, discoverEnsemble, readHostName } from './ensemble.ts'
import { type DiscoveredSshSettings, DiscoverySshHostPool, throwFirstLoginFailure } from './logins.ts'
import { discoverOnThisMachine, initRefusal, type WantedServer } from './servers-on-host.ts'

export interface DiscoveryOptions extends DiscoveredSshSettings, WantedServer {
  /** The host to ask first. */
  readonly master: string
  /** The kind of cluster that the operator expects. What actually runs on the host takes precedence. */
  readonly expectedKind: 'dcos' | 'zookeeper'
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
  readonly access: DiscoveredSshSettings
  /** The address of the master through which the other nodes are reached. */
  readonly jumpMasterAddress: string | undefined
  /** The host from which the nodes download DC/OS, if they name one. */
  readonly bootstrapHost?: string | undefined
}

const timeoutMs = 30_000

/**
 * Discovers the cluster or ensemble that a host belongs to.
 * @throws DcosctlError REFUSED if the host is neither a DC/OS master nor runs ZooKeeper, or a node can't be reached
 */
export async function discoverClusterFromHost(
  options: DiscoveryOptions,
  reporter: Reporter,
): Promise<DiscoveredCluster | DiscoveredEnsemble | DiscoveredPorts> {
  const log = reporter.note
  await using hostPool = new DiscoverySshHostPool(options.master, options, options.newKnownHosts, reporter)
  log(`Asking ${options.master} …`)
  const firstSshHost = await hostPool.reachFirst().catch(async (error: unknown) => {
    const isHere = options.expectedKind === 'zookeeper' && isLoopbackHost(options.master) && !options.jump
    const found = isHere && (await discoverOnThisMachine(options))
    if (isHere) log(found ? 'Going on without SSH.' : 'No ZooKeeper server runs on this machine.')
    return found || Promise.reject(error)
  })
  if ('via' in firstSshHost) return firstSshHost
  const { runAs, sudoNote } = await chooseRunAs(firstSshHost)
  const { roles } = parseNodeStatus(
    (await firstSshHost.run(nodeStatusScript, { purpose: 'reading its role', runAs, timeoutMs })).stdout,
  )
  const isEnsemble =
    options.expectedKind === 'zookeeper'
      ? !roles.includes('master')
      : roles.length === 0 && hasServers(await listZookeeperProcesses(firstSshHost, runAs))
  const found = isEnsemble ? discoverEnsemble(hostPool, runAs, options, log) : undefined
  // The way through the client ports needs no sudo.
  if (
    sudoNote &&
    !(await found?.then(
      ensemble => 'via' in ensemble,
      () => false,
    ))
  )
    log(sudoNote)
  return await (found ?? discoverDcos(hostPool, runAs, log))
}

async function discoverDcos(
  hosts: DiscoverySshHostPool,
  runAs: RunAs,
  log: (message: string) => void,
): Promise<DiscoveredCluster> {
  const firstName = hosts.firstNode.name
  const host = await hosts.host(firstName)
  const { clusterId, detectIp } = await identifyMaster(host, runAs)
  if ((await host.run(detectStrictModeScript, { purpose: 'checking for strict mode', runAs, timeoutMs })).exit === 0)
    throw initRefusal(strictModeUnsupportedMessage)
  if (detectIp !== firstName) await hosts.reachFirst(detectIp)
  const exhibitorStatuses = await fetchExhibitorStatus(createNodeServiceHttpClient({ hosts }, firstName, 'exhibitor'))
  const masterAddresses = [...new Set([...exhibitorStatuses.map(({ hostname }) => hostname), detectIp])]
  log(`Masters: ${masterAddresses.join(', ')}.`)

  const otherMasters = masterAddresses.filter(address => address !== detectIp)
  throwFirstLoginFailure(await hosts.reachOthers(otherMasters, () => previewAgentAddresses(hosts, masterAddresses)))
  const getSshHostName = (address: string) => (address === detectIp ? firstName : address)
  const masters = await mapParallel(masterAddresses, maxParallelNodes, async address => {
    const ssh = await hosts.host(getSshHostName(address))
    const masterIdentity = await identifyMaster(ssh, runAs)
    if (masterIdentity.clusterId !== clusterId)
      throw initRefusal(`${ssh.name} belongs to cluster ${masterIdentity.clusterId}, ${firstName} to ${clusterId}.`)
    if (masterIdentity.detectIp !== address)
      throw wrongAddressError(ssh.name, `${masterIdentity.detectIp}, but the other masters know it as ${address}`)
    return { hostname: await readHostName(ssh), address, ...(ssh.name === address ? {} : { host: ssh.name }) }
  })
  const mesosLeaderAddress = await fetchReportedLeader(createNodeServiceHttpClient({ hosts }, firstName, 'mesos'))
  const leaderName = getSshHostName(masterAddresses.find(address => address === mesosLeaderAddress) ?? detectIp)
  const client = createNodeServiceHttpClient({ hosts }, leaderName, 'mesos')
  const [clusterName, mesosAgents] = await Promise.all([fetchMesosClusterName(client), fetchRegisteredAgents(client)])
  log(`Agents: ${mesosAgents.length}.`)
  const agentAddresses = mesosAgents.map(({ address }) => address)
  const agents = await discoverAgents(hosts, agentAddresses, log)
  const nodeNameByAddress = assignNodeNames([...masters, ...agents], [bootstrapHostName])
  const nameAndSortNodes = (nodes: readonly SeenNode[]): readonly FoundNode[] =>
    nodes
      .map(({ hostname, ...node }) => ({ name: nodeNameByAddress.get(node.address) ?? hostname, ...node }))
      .toSorted((a, b) => compareNamesNaturally(a.name, b.name))
  const jumpMasterAddress = hosts.firstNode.jumpHosts === 'none' ? detectIp : undefined
  return {
    clusterId,
    clusterName,
    masters: nameAndSortNodes(masters),
    agents: nameAndSortNodes(agents),
    access: hosts.access,
    jumpMasterAddress,
    bootstrapHost: await findBootstrapHost(host, runAs),
  }
}

/**
 * Asks the Mesos leader for its agents through the first master, the only one whose key is trusted yet. If that fails,
 * the operator is asked about the agents' keys separately.
 */
async function previewAgentAddresses(
  hosts: DiscoverySshHostPool,
  masterAddresses: readonly string[],
): Promise<readonly string[]> {
  const { name } = hosts.firstNode
  try {
    const address = await fetchReportedLeader(createNodeServiceHttpClient({ hosts }, name, 'mesos'))
    if (address === undefined || !masterAddresses.includes(address)) return []

    const leader = createNodeServiceHttpClient({ hosts }, name, { ports: [mesosMasterPort], label: 'Mesos', address })
    return (await fetchRegisteredAgents(leader)).map(agent => agent.address).filter(isIpv4Address)
  } catch {
    return []
  }
}

/** Logs in to the agents to read their names. Unreachable ones are left out; dcosctl finds them later through Mesos. */
async function discoverAgents(
  hostPool: DiscoverySshHostPool,
  agentHostsOrIps: readonly string[],
  log: (message: string) => void,
): Promise<SeenNode[]> {
  // While Mesos waits for an agent to re-register, it only knows the host name that the agent chose.
  const addresses = agentHostsOrIps.filter(isIpv4Address)
  if (addresses.length < agentHostsOrIps.length)
    log(`Not added to the file, because Mesos still waits for them: ${agentHostsOrIps.length - addresses.length}.`)
  const loginErrorByAddress = await hostPool.reachOthers(addresses)
  for (const [address, loginError] of loginErrorByAddress)
    log(`Not added to the file, because it can't be reached: ${address}: ${errorMessage(loginError)}`)
  const reachableAddresses = addresses.filter(address => !loginErrorByAddress.has(address))
  return mapParallel(reachableAddresses, maxParallelNodes, async address => ({
    hostname: await readHostName(await hostPool.host(address)),
    address,
  }))
}

/** Returns `root` if sudo works without a password, else `login`. Only the cluster file can supply a password. */
async function chooseRunAs(host: Host): Promise<{ readonly runAs: InspectionUser; readonly sudoNote?: string }> {
  try {
    await host.run('true', { purpose: 'trying sudo', runAs: 'root', timeoutMs })
    return { runAs: 'root' }
  } catch (error) {
    if (!(error instanceof SudoRefusedError)) throw error
    return {
      runAs: 'login',
      sudoNote: [`Note: ${error.message}. Before other commands:`, ...error.next].join('\n  * '),
    }
  }
}

async function identifyMaster(
  host: Host,
  runAs: RunAs,
): Promise<{ readonly clusterId: string; readonly detectIp: string }> {
  const { roles, clusterId, detectIp, detectIpHangs } = parseNodeStatus(
    (await host.run(nodeStatusScript, { purpose: 'identifying the node', runAs, timeoutMs })).stdout,
  )
  if (!roles.includes('master'))
    throw initRefusal(
      `${host.name} is not a DC/OS master: its role is ${roles.join(' and ') || 'none'}.`,
      suggest`name a master of DC/OS:  dcosctl init --master HOST`,
      suggest`or, without DC/OS, a host on which ZooKeeper runs:  dcosctl init --zookeeper HOST`,
    )
  if (!clusterId) throw initRefusal(`${host.name} can't be identified: /${clusterIdFile} is missing.`)
  if (detectIpHangs) throw new DcosctlError('REFUSED', describeHangingDetectIp(host.name))
  if (!detectIp || !isIPv4(detectIp)) throw wrongAddressError(host.name, describeBadDetectIpOutput(detectIp))
  return { clusterId, detectIp }
}

const wrongAddressError = (nodeName: string, detectIpOutputText: string): DcosctlError =>
  initRefusal(`detect_ip on ${nodeName} prints ${detectIpOutputText}.`, `on ${nodeName}, correct ${detectIpFile}`)
