// Which hosts a lab has, how they are called and where they are.

export const mesosKinds = ['simulated', 'real'] as const
export type MesosKind = (typeof mesosKinds)[number]

/** `rust-tools` is Debian 13 with sudo-rs and uutils. */
export const systems = ['debian-12', 'debian-13', 'rust-tools'] as const
export type System = (typeof systems)[number]

export const hostProfiles = ['el7', 'coreos', 'noexec-tmp'] as const
export type HostProfile = (typeof hostProfiles)[number]
/** By the name of a node. `all` is for those that are not named. */
export type NodeProfiles = Readonly<Record<string, readonly HostProfile[]>>

export interface LabSpec {
  readonly masters: number
  readonly agents: number
  /** Plain hosts, with nothing of DC/OS. A lab that has some needs no masters. */
  readonly hosts: number
  /** The DC/OS version that the nodes run at first. */
  readonly version: string
  /** Whether a real S3 server (radosgw) stands beside the nodes. */
  readonly s3: boolean
  /** Nodes as folders on loopback addresses, for machines that allow no containers. */
  readonly light?: boolean
  readonly mesos: MesosKind
  /** Whether the masters run a real etcd and a real CockroachDB. Not in the light lab. */
  readonly databases?: boolean
  /** Whether the nodes have Docker and Podman. Not in the light lab. */
  readonly docker?: boolean
  /** What all nodes run; Debian 12 unless said. Not in the light lab. */
  readonly system?: System
  /** Whether agents find the masters through a (simulated) load balancer, and not through a static list. */
  readonly loadBalancer?: boolean
  /** Whether processes do without the names that dcosctl up to 0.9.0 takes for missing programs. */
  readonly plainProcesses?: boolean
  /** The light lab has none. */
  readonly profiles?: NodeProfiles
}

export const roles = ['master', 'agent', 'host'] as const
export type Role = (typeof roles)[number]

export interface NodeSpec {
  readonly name: string
  readonly role: Role
  readonly address: string
}

/** The workstation that dcosctl runs on, and the host of the bootstrap server and of S3. */
export const operatorAddress = '10.77.0.1'
export const servicesAddress = '10.77.0.2'
export const prefixLength = 24
export const nodeAddresses = '10.77.0.11-10.77.0.254'

export const s3Port = 8087
export const bucket = 'dcosctl-lab'
export const clusterName = 'lab'
export const bootstrapUrl = `http://${servicesAddress}`

const mostMasters = 9
const mostAgents = 200
const mostHosts = 9

/** Throws where the numbers don't fit the lab's network. */
export function nodesOf({
  masters,
  agents,
  hosts,
}: Pick<LabSpec, 'masters' | 'agents' | 'hosts'>): readonly NodeSpec[] {
  within('hosts', hosts, 0, mostHosts)
  within('masters', masters, hosts > 0 && agents === 0 ? 0 : 1, mostMasters)
  within('agents', agents, 0, mostAgents)
  return [
    ...numbered(masters).map(n => ({ name: `m${n}`, role: 'master' as const, address: `10.77.0.${10 + n}` })),
    ...numbered(agents).map(n => ({ name: `a${n}`, role: 'agent' as const, address: `10.77.0.${20 + n}` })),
    ...numbered(hosts).map(n => ({ name: `zk${n}`, role: 'host' as const, address: `10.77.0.${230 + n}` })),
  ]
}

/** Where the fault `new-address` puts a master: between the agents and the plain hosts, or from there back. */
export function newAddressOf({ name, address }: { readonly name: string; readonly address: string }): string {
  const from = (base: number) => `10.77.0.${base + Number(name.slice(1))}`
  return address === from(220) ? from(10) : from(220)
}

const numbered = (count: number) => Array.from({ length: count }, (_, index) => index + 1)

function within(what: string, value: number, least: number, most: number): void {
  if (Number.isInteger(value) && value >= least && value <= most) return
  throw new Error(`A lab can have ${least} to ${most} ${what}, not ${value}.`)
}
