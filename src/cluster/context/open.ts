// Creates the ClusterContext for a cluster file. Commands use `../open.ts` instead.

import { dirname } from 'node:path'
import { DcosctlError, refused } from '../../base/errors.ts'
import { waitingFor } from '../../base/text/waiting.ts'
import { EmptyMachine, TimeLimitPassed, Unreachable } from '../../clients/ssh/errors.ts'
import type { Host, Hosts } from '../../clients/ssh/host.ts'
import { defaultKeepalive, type HostsOptions, openHosts } from '../../clients/ssh/hosts.ts'
import { runsFolder } from '../../engine/runs.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ClusterFile } from '../config/schema.ts'
import { readSecret } from '../config/secret-source.ts'
import { seconds } from '../config/time-limits.ts'
import { describeHangingDetectIp, identityProblems, type NodeStatus, nodeScript, readNode } from '../dcos/node.ts'
import { requireMember } from '../ensemble/identity.ts'
import type { ServerSetup } from '../ensemble/installation.ts'
import { memberNamed } from './kind.ts'
import { openStore, signingFor } from './open-store.ts'
import { type AtLogin, bootstrapName, dialOf, type Node, type World } from './world.ts'

/** Creates the context without connecting. Each node is connected when it is first needed. */
export function openWorld(file: ClusterFile, environment: NodeJS.ProcessEnv): World {
  const nodes = new Map<NodeName, Node>()
  const reached = new Map<NodeName, Hosts>()
  const atLogin = new Map<NodeName, AtLogin>()
  const setupAtLogin = new Map<NodeName, ServerSetup>()
  const mayBeEmpty = new Set<NodeName>()
  const learn = (found: readonly Node[]) => {
    for (const { name, address } of found) refuseDuplicateName(name, address, nodes.get(name)?.address ?? address)
    const fresh = found.filter(({ name }) => !nodes.has(name))
    for (const node of fresh) nodes.set(node.name, node)
    if (fresh.length === 0) return
    const hosts = file.members
      ? memberHosts(file, environment, setupAtLogin)
      : hostsFor(file, fresh, environment, atLogin, mayBeEmpty)
    for (const { name } of fresh) reached.set(name, hosts)
  }
  learn(file.masters.map(({ name, address }) => ({ name, address, role: 'master' })))
  if (file.bootstrap) reached.set(bootstrapName, bootstrapHosts(file, file.bootstrap, environment))
  return {
    file,
    nodes,
    atLogin,
    setupAtLogin,
    mayBeEmpty,
    plannedNames: new Map(),
    hosts: {
      host(name, rootScripts) {
        const hosts = reached.get(name)
        if (hosts) return waitingFor('the login to', name, hosts.host(name, rootScripts))
        throw refused(`There is no node ${name} in ${file.cluster.name}.`)
      },
      close: async () => void (await Promise.all([...new Set(reached.values())].map(hosts => hosts.close()))),
    },
    addAgents: agents => learn(agents.map(({ name, address }) => ({ name, address, role: 'agent' }))),
    store: () => openStore(file),
    stateFolder: dirname(runsFolder(environment, file.cluster.name)),
    signing: signingFor(file, environment),
    async close() {
      await this.hosts.close()
    },
  }
}

/**
 * Rejects two nodes with the same name, because a step could then reach the wrong one.
 * @throws DcosctlError REFUSED
 */
function refuseDuplicateName(name: NodeName, address: string, known: string): void {
  if (address === known) return
  throw refused(
    `Two nodes are called ${name}: ${known} and ${address}.`,
    `give one of them another name in the cluster file:  nodes: { ${address}: { name: … } }`,
  )
}

function hostsFor(
  file: ClusterFile,
  nodes: readonly Node[],
  environment: NodeJS.ProcessEnv,
  atLogin: Map<NodeName, AtLogin>,
  mayBeEmpty: ReadonlySet<NodeName>,
): Hosts {
  return openHosts({
    nodes: nodes.map(node => dialOf(file, node)),
    ...loginOf(file, environment),
    async afterLogin(host) {
      const node = nodes.find(({ name }) => name === host.name)
      const status = node && (await checkIdentity(host, file, node, mayBeEmpty.has(node.name)))
      if (status) atLogin.set(host.name, { status, at: performance.now() })
    },
  })
}

function memberHosts(file: ClusterFile, environment: NodeJS.ProcessEnv, setups: Map<NodeName, ServerSetup>): Hosts {
  const { members = [], ssh } = file
  return openHosts({
    nodes: members.map(member => dialOf(file, member)),
    ...loginOf(file, environment),
    async afterLogin(host) {
      const member = memberNamed({ file }, host.name)
      setups.set(host.name, await requireMember(host, member, members, ssh.sudoPassword ? 'login' : 'root'))
    },
  })
}

function loginOf(
  { ssh }: ClusterFile,
  environment: NodeJS.ProcessEnv,
): Pick<HostsOptions, 'ssh' | 'pulse' | 'sudoPassword'> {
  const sudo = ssh.sudoPassword
  return {
    ssh: { ...ssh, agent: environment.SSH_AUTH_SOCK },
    pulse: { ...defaultKeepalive, connectTimeoutMs: seconds(ssh.connectWithin) * 1000 },
    ...(sudo ? { sudoPassword: () => readSecret('The sudo password', sudo, environment) } : {}),
  }
}

/** The bootstrap host has no role or cluster id to check: only its host key identifies it. */
function bootstrapHosts(
  file: ClusterFile,
  { host, port, user, jump }: NonNullable<ClusterFile['bootstrap']>,
  environment: NodeJS.ProcessEnv,
): Hosts {
  return openHosts({
    nodes: [{ name: bootstrapName, address: host, host, port, user, jump }],
    ...loginOf(file, environment),
    afterLogin: async () => {},
  })
}

const scriptTimeoutMs = 30_000

/** An empty master can't be used, so it counts as unreachable. Work that doesn't need it continues. */
class EmptyMasterError extends Unreachable {}

/**
 * Checks that this is the expected node, since addresses get reused. If sudo needs a password, the check runs as the
 * login user, so that a wrong machine never sees the password. Returns the node's status if it was read as root.
 * @throws DcosctlError REFUSED; Unreachable for an empty master, EmptyMachine for an empty agent
 */
export async function checkIdentity(
  host: Host,
  { cluster, ssh }: ClusterFile,
  node: Node,
  mayBeEmpty: boolean,
): Promise<NodeStatus | undefined> {
  const { stdout, exit } = await host.run(nodeScript, {
    purpose: 'identifying the node',
    as: ssh.sudoPassword ? 'login' : 'root',
    timeoutMs: scriptTimeoutMs,
  })
  const status = readNode(stdout)
  if (status.detectIpHangs) throw new TimeLimitPassed(node.name, describeHangingDetectIp(node.name))
  const meant = { ...node, clusterId: cluster.id, mayBeEmpty }
  const wrong = identityProblems(status, meant)
  if (wrong.length === 0) return exit === 0 && !ssh.sudoPassword ? status : undefined
  const ending = {
    what: `The machine that answers as ${node.name} is not the one in the cluster file: ${wrong.join('; ')}.`,
    state: 'Nothing was changed on it.',
    next: ['compare the cluster file with the machine: masters, nodes, cluster.id'],
  }
  if (identityProblems(status, { ...meant, mayBeEmpty: true }).length > 0) throw new DcosctlError('REFUSED', ending)
  const reinstall = `if its disk was replaced:  dcosctl node reinstall ${node.name} --accept empty-machine --reason '…'`
  const next = [reinstall, ...ending.next]
  if (node.role !== 'master') throw new EmptyMachine(node.name, { ...ending, next })
  const what = `The machine that answers as ${node.name} is empty, or is not the one in the cluster file: ${wrong.join('; ')}`
  throw new EmptyMasterError(node.name, { ...ending, what, next })
}
