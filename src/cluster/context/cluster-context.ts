// The context that actions and checks work with: cluster file, nodes, services and store.

import type { Reporter } from '../../base/reporter.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { withWaitIndicator } from '../../base/text/waiting.ts'
import type { HttpService, ServiceResponse } from '../../clients/http/service.ts'
import { haproxyStatsPort } from '../../clients/marathon/load-balancer.ts'
import { marathonPort } from '../../clients/marathon/marathon.ts'
import { agentPort } from '../../clients/mesos/agents.ts'
import { mesosMasterPort } from '../../clients/mesos/master.ts'
import { metronomePorts } from '../../clients/metronome/metronome.ts'
import {
  formatScriptFailureReason,
  NodeProtocolError,
  PortClosedError,
  SshConnectionLostError,
} from '../../clients/ssh/errors.ts'
import type { Host, HostPool } from '../../clients/ssh/host.ts'
import type { NodeSshAddress } from '../../clients/ssh/route.ts'
import type { EngineActionHandler } from '../../engine/ports.ts'
import type { NodeRole } from '../../plan/actions/node.ts'
import type { Action, ActionOf } from '../../plan/actions.ts'
import type { NodeName } from '../../plan/types.ts'
import type { Store } from '../../store/store.ts'
import type { ClusterFile, EnsembleMember } from '../config/schema.ts'
import type { SigningKeys } from '../config/signing.ts'
import { exhibitorEndpoint, exhibitorTlsRequestScript, noClientCertificateExitCode } from '../dcos/exhibitor.ts'
import type { NodeStatus } from '../dcos/node.ts'
import type { ZookeeperSetup } from '../ensemble/installation.ts'
import type { ContextCache } from './cache.ts'

export interface ClusterNode {
  readonly name: NodeName
  readonly address: string
  readonly role: NodeRole
}

export interface NodeStatusAtLogin {
  readonly status: NodeStatus
  readonly timeMs: number
}

export interface ClusterContext {
  readonly file: ClusterFile
  readonly hosts: HostPool
  readonly cache: ContextCache
  readonly reporter: Reporter
  /** Set only for planning: the answers that it shares. See `../discovery/request-cache.ts`. */
  readonly survey?: ContextCache | undefined
  /** The masters from the cluster file, plus agents that were discovered or named by a plan. */
  readonly nodes: ReadonlyMap<NodeName, ClusterNode>
  /** Adds agents that were discovered. */
  addAgents(discoveredAgents: readonly { readonly name: NodeName; readonly address: string }[]): void
  /**
   * Opens the backup store.
   * @throws DcosctlError USAGE if the cluster file has no store
   */
  store(): Promise<Store>
  /** Set if `store` opens one of the `copies` instead of the main store. */
  readonly copy?: { readonly name: string; openMain(): Promise<Store> } | undefined
  /** The local folder in which this account keeps its state for the cluster. */
  readonly stateFolder?: string
  readonly signing: SigningKeys
  /** The status that each node reported to root at the last login, and when (`performance.now()`). */
  readonly atLogin?: ReadonlyMap<NodeName, NodeStatusAtLogin>
  /** The ZooKeeper setup that each ensemble member reported at the last login, or after it was changed or started. */
  readonly setupAtLogin?: Map<NodeName, ZookeeperSetup>
  /**
   * The members of an ensemble that a plan adds, removes or moves. They override the cluster file. Since their id and
   * folders change during the run, a login checks only their address.
   */
  readonly changingMembers?: ReadonlyMap<NodeName, EnsembleMember>
  /** Members in containers whose folders a run swaps. A login refuses them once they have other volumes. */
  readonly pinnedMembers?: Map<NodeName, EnsembleMember>
  setChangingMember?(member: EnsembleMember): void
  /** Nodes that the operator has accepted for a reinstall or recovery although they have no role and cluster id. */
  readonly mayBeEmpty?: Set<NodeName>
  /** The ids of newly installed clusters that the operator has accepted for a recovery. */
  readonly temporaryClusterIds?: Set<string>
  /** Agent names by address from the plan of a resumed run. They override the current cluster file. */
  readonly plannedNames?: Map<string, NodeName>
  close(): Promise<void>
}

/** The part of the context that is needed to ask nodes, and to share their answers. */
export type NodeQueryContext = Pick<ClusterContext, 'hosts' | 'cache' | 'survey'>

/** The part of the context that is needed to read backups. */
export type BackupStoreContext = Pick<
  ClusterContext,
  'file' | 'signing' | 'store' | 'copy' | 'stateFolder' | 'reporter'
>

/** Returns the SSH connection settings for a node, from the cluster file. */
export function getSshTarget(
  file: ClusterFile,
  { name, address }: Pick<ClusterNode, 'name' | 'address'>,
): NodeSshAddress {
  const { host, port, user, jump } = file.masters.find(listed => listed.name === name) ?? file.nodes[address] ?? {}
  return { name, address, host: host ?? address, port, user, jumpHosts: jump }
}

/** The timeout for a small request to one node. */
const smallRequestLimits = { timeoutMs: 15_000 } as const

/** The size limit for a response that lists all agents, tasks or apps: 10,000 agents make about 100 MB. */
export const maxResponseBytes = 256 * 1024 * 1024

const largeRequestLimits = { timeoutMs: 60_000, maxResponseBytes } as const

interface ServiceEndpoint {
  readonly ports: readonly number[]
  readonly label: string
  readonly loopback?: true
  /** Set if the service runs on another host, which the node reaches. */
  readonly address?: string
}

const services = {
  mesos: { ports: [mesosMasterPort], label: 'Mesos' },
  agent: { ports: [agentPort], label: 'The Mesos agent' },
  marathon: { ports: [marathonPort], label: 'Marathon' },
  metronome: { ports: metronomePorts, label: 'Metronome' },
  exhibitor: exhibitorEndpoint,
  // Source: dcos/dcos packages/cosmos/build.
  cosmos: { ports: [7070], label: 'Cosmos', loopback: true },
  balancer: { ports: [haproxyStatsPort], label: 'Marathon-LB' },
} as const

/** Creates an error for a closed port that names the service that should be listening. */
export const serviceNotRunningError = (label: string, node: NodeName, ...ports: readonly number[]): PortClosedError =>
  new PortClosedError(node, {
    what: `${label} is not running on ${node}: nothing listens on port ${ports.join(' or ')}`,
    next: [suggest`see what is wrong:  dcosctl check`],
  })

/**
 * Returns an HTTP client for a service on a node. It tunnels through SSH to that node, so that no proxy or cache can
 * answer instead.
 */
export function createNodeServiceHttpClient(
  { hosts }: Pick<ClusterContext, 'hosts'>,
  nodeName: NodeName,
  service: keyof typeof services | ServiceEndpoint,
): HttpService {
  const { ports, label, ...endpoint }: ServiceEndpoint = typeof service === 'string' ? services[service] : service
  return {
    label: `${label} on ${nodeName}`,
    async request({ isLarge = false, ...request }) {
      const sshHost = await hosts.host(nodeName)
      const jsonHeader =
        request.body === undefined ? {} : { headers: { 'content-type': 'application/json', ...request.headers } }
      const options = { ...request, ...endpoint, ...jsonHeader, ...(isLarge ? largeRequestLimits : smallRequestLimits) }
      for (const port of ports) {
        try {
          return await withWaitIndicator(`${label} on`, nodeName, sshHost.http({ ...options, port }))
        } catch (error) {
          if (error instanceof PortClosedError) continue
          const mayNeedTls = service === 'exhibitor' && isLikelyTlsPortError(error)
          const tlsResponse = mayNeedTls && (await queryExhibitorOverTls(sshHost, request.path, options.timeoutMs))
          if (!tlsResponse) throw error
          return tlsResponse
        }
      }
      throw serviceNotRunningError(label, nodeName, ...ports)
    },
  }
}

/** The name of the bootstrap host. It is not a DC/OS node. */
export const bootstrapHostName: NodeName = 'bootstrap'

export const listMasterNames = ({ file }: Pick<ClusterContext, 'file'>): readonly NodeName[] =>
  file.masters.map(({ name }) => name)

/** Returns true for the errors that plain HTTP gets from a TLS port. */
const isLikelyTlsPortError = (error: unknown): boolean =>
  error instanceof NodeProtocolError || error instanceof SshConnectionLostError

/**
 * Queries an Exhibitor with the client certificate stored on its master. Returns undefined if the master has none.
 * @throws NodeProtocolError if the certificate is not accepted
 */
async function queryExhibitorOverTls(
  masterHost: Host,
  requestPath: string,
  timeoutMs: number,
): Promise<ServiceResponse | undefined> {
  const scriptVariables = { address: masterHost.address, path: requestPath, seconds: timeoutMs / 1000 }
  const result = await masterHost.run(exhibitorTlsRequestScript, {
    purpose: 'asking Exhibitor over TLS',
    runAs: 'root',
    variables: scriptVariables,
    timeoutMs: timeoutMs + 5_000,
  })
  if (result.exit === noClientCertificateExitCode) return undefined
  if (result.exit !== 0)
    throw new NodeProtocolError(masterHost.name, {
      what: `Exhibitor on ${masterHost.name} does not answer over TLS with the certificate that lies there: ${formatScriptFailureReason(result)}`,
    })
  const end = result.stdout.lastIndexOf('\n')
  return { status: Number(result.stdout.slice(end + 1)), headers: {}, body: Buffer.from(result.stdout.slice(0, end)) }
}

/** The code that carries out one kind of step. */
export type ActionHandler<D extends Action['type'], R = string> = EngineActionHandler<ActionOf<D>, ClusterContext, R>
