// The context that actions and checks work with: cluster file, nodes, services and store.

import { waitingFor } from '../../base/text/waiting.ts'
import type { Service } from '../../clients/http/service.ts'
import { statsPort } from '../../clients/marathon/load-balancer.ts'
import { marathonPort } from '../../clients/marathon/marathon.ts'
import { agentPort } from '../../clients/mesos/agents.ts'
import { masterPort } from '../../clients/mesos/master.ts'
import { metronomePorts } from '../../clients/metronome/metronome.ts'
import { PortClosed } from '../../clients/ssh/errors.ts'
import type { Hosts } from '../../clients/ssh/host.ts'
import type { NodeToReach } from '../../clients/ssh/route.ts'
import type { Role } from '../../plan/actions.ts'
import type { NodeName } from '../../plan/types.ts'
import type { Store } from '../../store/store.ts'
import type { ClusterFile } from '../config/schema.ts'
import type { Signing } from '../config/signing.ts'
import { exhibitor } from '../dcos/exhibitor.ts'
import type { NodeStatus } from '../dcos/node.ts'
import type { ServerSetup } from '../ensemble/installation.ts'
import { askExhibitorOverTls, maySpeakTls } from './exhibitor-over-tls.ts'

export interface Node {
  readonly name: NodeName
  readonly address: string
  readonly role: Role
}

export interface AtLogin {
  readonly status: NodeStatus
  readonly at: number
}

export interface World {
  readonly file: ClusterFile
  readonly hosts: Hosts
  /** The masters from the cluster file, plus agents that were discovered or named by a plan. */
  readonly nodes: ReadonlyMap<NodeName, Node>
  /** Adds agents that were discovered. */
  addAgents(agents: readonly { readonly name: NodeName; readonly address: string }[]): void
  /** @throws DcosctlError USAGE if the cluster file has no store */
  store(): Promise<Store>
  /** Set if `store` opens one of the `copies` instead of the main store. */
  readonly copy?: { readonly name: string; openMain(): Promise<Store> } | undefined
  /** The local folder in which this account keeps its state for the cluster. */
  readonly stateFolder?: string
  readonly signing: Signing
  /** The status that each node reported to root at the last login, and when (`performance.now()`). */
  readonly atLogin?: ReadonlyMap<NodeName, AtLogin>
  /** The ZooKeeper setup that each ensemble member reported at the last login. */
  readonly setupAtLogin?: ReadonlyMap<NodeName, ServerSetup>
  /** Nodes that the operator has accepted for a reinstall although they have no role and cluster id. */
  readonly mayBeEmpty?: Set<NodeName>
  /** Agent names by address from the plan of a resumed run. They override the current cluster file. */
  readonly plannedNames?: Map<string, NodeName>
  close(): Promise<void>
}

/** The part of the context that is needed to read backups. */
export type WithStore = Pick<World, 'file' | 'signing' | 'store' | 'copy' | 'stateFolder'>

/** Returns the SSH connection settings for a node, from the cluster file. */
export function dialOf(file: ClusterFile, { name, address }: Pick<Node, 'name' | 'address'>): NodeToReach {
  const { host, port, user, jump } = file.masters.find(master => master.name === name) ?? file.nodes[address] ?? {}
  return { name, address, host: host ?? address, port, user, jump }
}

/** The timeout for a small request to one node. */
const small = { timeoutMs: 15_000 } as const

/** The size limit for a response that lists all agents, tasks or apps: 10,000 agents make about 100 MB. */
export const largestAnswer = 256 * 1024 * 1024

const big = { timeoutMs: 60_000, maxBytes: largestAnswer } as const

interface Listener {
  readonly ports: readonly number[]
  readonly says: string
  readonly loopback?: true
}

const services = {
  mesos: { ports: [masterPort], says: 'Mesos' },
  agent: { ports: [agentPort], says: 'The Mesos agent' },
  marathon: { ports: [marathonPort], says: 'Marathon' },
  metronome: { ports: metronomePorts, says: 'Metronome' },
  exhibitor,
  // Source: dcos/dcos packages/cosmos/build.
  cosmos: { ports: [7070], says: 'Cosmos', loopback: true },
  balancer: { ports: [statsPort], says: 'Marathon-LB' },
} as const

/** Creates an error for a closed port that names the service that should be listening. */
export const notRunning = (says: string, node: NodeName, ...ports: readonly number[]): PortClosed =>
  new PortClosed(node, {
    what: `${says} is not running on ${node}: nothing listens on port ${ports.join(' or ')}`,
    next: ['see what is wrong:  dcosctl check'],
  })

/**
 * Returns an HTTP client for a service on a node. It tunnels through SSH to that node, so that no proxy or cache can
 * answer instead.
 */
export function serviceOn(
  { hosts }: Pick<World, 'hosts'>,
  node: NodeName,
  which: keyof typeof services | Listener,
): Service {
  const { ports, says, ...where }: Listener = typeof which === 'string' ? services[which] : which
  return {
    says: `${says} on ${node}`,
    async ask({ big: grows = false, ...request }) {
      const host = await hosts.host(node)
      const headers =
        request.body === undefined ? {} : { headers: { 'content-type': 'application/json', ...request.headers } }
      const asked = { ...request, ...where, ...headers, ...(grows ? big : small) }
      for (const port of ports) {
        try {
          return await waitingFor(`${says} on`, node, host.http({ ...asked, port }))
        } catch (error) {
          if (error instanceof PortClosed) continue
          const secured = which === 'exhibitor' && maySpeakTls(error)
          const answer = secured && (await askExhibitorOverTls(host, request.path, asked.timeoutMs))
          if (!answer) throw error
          return answer
        }
      }
      throw notRunning(says, node, ...ports)
    },
  }
}

/** The name of the bootstrap host. It is not a DC/OS node. */
export const bootstrapName: NodeName = 'bootstrap'

export const masterNames = ({ file }: Pick<World, 'file'>): readonly NodeName[] => file.masters.map(({ name }) => name)
