// Discovers the nodes of a cluster from one of its masters.

import { because, DcosctlError } from '../base/errors.ts'
import { mapParallel, nodesAtOnce } from '../base/parallel.ts'
import { toOperatorError } from '../cli/operator-error.ts'
import { isAddress, namesOf } from '../cluster/node-name.ts'
import { compareNames } from '../cluster/ranks.ts'
import { clusterStatus } from '../dcos/exhibitor.ts'
import { clusterIdFile } from '../dcos/master-files.ts'
import { type NodeStatus, nodeScript, readNode } from '../dcos/node.ts'
import { isStrictScript, noStrictMode } from '../dcos/strict-mode.ts'
import { registeredAgents } from '../mesos/agents.ts'
import { clusterName, leaderAccordingTo } from '../mesos/master.ts'
import type { Host } from '../ssh/host.ts'
import { quoteIfNeeded } from '../ssh/quote.ts'
import { bootstrapName, serviceOn } from '../world/world.ts'
import { type Access, type Connections, connectToHosts } from './trust-hosts.ts'

export interface Input extends Access {
  /** The host to ask first. */
  readonly master: string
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
  /** From Mesos; undefined if it has no name. */
  readonly clusterName: string | undefined
  readonly masters: readonly FoundNode[]
  readonly agents: readonly FoundNode[]
  readonly access: Access
}

const within = 30_000

/** @throws DcosctlError REFUSED if the host is no DC/OS master, or a node can't be reached */
export const discover = (input: Input, say: (text: string) => void): Promise<DiscoveredCluster> =>
  ask(input, say).catch((error: unknown) => {
    throw withoutClusterFile(toOperatorError(error), input.master)
  })

/** Other commands, which errors usually recommend, need the file that was not written. */
function withoutClusterFile(error: Error, master: string): Error {
  if (!(error instanceof DcosctlError)) return error
  const { code, message, state, next } = error
  const possible = next.filter(line => !/ {2}dcosctl (?!init)/.test(line))
  const look = `see which services of DC/OS run there:  ssh ${quoteIfNeeded(master)} systemctl list-units --all 'dcos-*'`
  const advice = possible.length > 0 || next.length === 0 ? possible : [look]
  return new DcosctlError(code, { what: message, ...(state && { state }), next: advice, cause: error })
}

async function ask(input: Input, say: (text: string) => void): Promise<DiscoveredCluster> {
  let access: Access = input
  const meet = async (targets: readonly string[]) => {
    const met = await connectToHosts(access, targets, say)
    access = met.access
    return met
  }
  const reach = async (targets: readonly string[]) => {
    const { hosts, absent } = await meet(targets)
    if (absent.size === 0) return hosts
    await hosts.close()
    throw [...absent.values()][0]
  }

  say(`Asking ${input.master} …`)
  const first = await reach([input.master])
  try {
    const host = await first.host(input.master)
    const { clusterId, detectIp } = requireMaster(input.master, await askNode(host))
    if ((await host.run(isStrictScript, { as: 'root', within })).exit === 0) throw refuse(noStrictMode)
    const via = { hosts: first }
    const rows = await clusterStatus(serviceOn(via, input.master, 'exhibitor'))
    const addresses = rows.map(({ hostname }) => hostname)
    if (!addresses.includes(detectIp)) addresses.push(detectIp)
    say(`Masters: ${addresses.join(', ')}.`)

    const dialled = addresses.map(address => ({ address, target: address === detectIp ? input.master : address }))
    const all = await reach(dialled.map(({ target }) => target))
    try {
      const masters = await mapParallel(dialled, nodesAtOnce, async ({ address, target }) => {
        const host = await all.host(target)
        const { clusterId: its } = requireMaster(target, await askNode(host))
        if (its !== clusterId) throw refuse(`${target} belongs to cluster ${its}, ${input.master} to ${clusterId}.`)
        return { hostname: await hostName(host), address, ...(target === address ? {} : { host: target }) }
      })
      const leader = (await leaderAccordingTo(serviceOn({ hosts: all }, input.master, 'mesos'))) ?? detectIp
      const leaderTarget = dialled.find(({ address }) => address === leader)?.target ?? input.master
      const mesos = serviceOn({ hosts: all }, leaderTarget, 'mesos')
      const [name, listed] = await Promise.all([clusterName(mesos), registeredAgents(mesos)])
      say(`Agents: ${listed.length}.`)
      // Of an agent that Mesos waits for, it knows only the name that the agent chose.
      const there = listed.map(({ address }) => address).filter(isAddress)
      if (there.length < listed.length)
        say(`Not added to the file, because Mesos still waits for them: ${listed.length - there.length}.`)
      const agents = await discoverAgents(there, meet, say)
      const names = namesOf([...masters, ...agents], [bootstrapName])
      const named = (nodes: readonly SeenNode[]): readonly FoundNode[] =>
        nodes
          .map(({ hostname, ...node }) => ({ name: names.get(node.address) ?? hostname, ...node }))
          .toSorted((a, b) => compareNames(a.name, b.name))
      return {
        clusterId,
        clusterName: name,
        masters: named(masters),
        agents: named(agents),
        access,
      }
    } finally {
      await all.close()
    }
  } finally {
    await first.close()
  }
}

/** Unreachable agents are left out: dcosctl finds them through Mesos, by Mesos' name. */
async function discoverAgents(
  addresses: readonly string[],
  meet: (targets: readonly string[]) => Promise<Connections>,
  say: (text: string) => void,
): Promise<SeenNode[]> {
  const { hosts, absent } = await meet(addresses)
  for (const [address, why] of absent)
    say(`Not added to the file, because it can't be reached: ${address}: ${because(why)}`)
  const there = addresses.filter(address => !absent.has(address))
  try {
    return await mapParallel(there, nodesAtOnce, async address => ({
      hostname: await hostName(await hosts.host(address)),
      address,
    }))
  } finally {
    await hosts.close()
  }
}

async function askNode(host: Host): Promise<NodeStatus> {
  const { stdout } = await host.run(nodeScript, { as: 'root', within })
  return readNode(stdout)
}

/** Without the domain. */
async function hostName(host: Host): Promise<string> {
  return (await host.run('hostname -s', { as: 'login', within })).stdout.trim()
}

function requireMaster(target: string, said: NodeStatus): { readonly clusterId: string; readonly detectIp: string } {
  const { roles, clusterId, detectIp } = said
  if (!roles.includes('master'))
    throw refuse(`${target} is not a DC/OS master: its role is ${roles.join(' and ') || 'none'}.`)
  if (!clusterId || !detectIp) {
    throw refuse(
      `${target} can't be identified: ${clusterId ? 'detect_ip prints nothing' : `/${clusterIdFile} is missing`}.`,
    )
  }
  return { clusterId, detectIp }
}

const refuse = (what: string): DcosctlError => new DcosctlError('REFUSED', { what, state: 'Nothing was written.' })
