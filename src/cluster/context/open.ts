// Creates the ClusterContext for a cluster file. Commands use `../open.ts` instead.

import { dirname } from 'node:path'
import { DcosctlError, refusedError } from '../../base/errors.ts'
import { withWaitIndicator } from '../../base/text/waiting.ts'
import { EmptyMachineError, NodeTimeoutError, NodeUnreachableError } from '../../clients/ssh/errors.ts'
import type { Host, HostPool } from '../../clients/ssh/host.ts'
import { createHostPool, defaultKeepalive, type HostPoolOptions } from '../../clients/ssh/hosts.ts'
import { getRunsFolder } from '../../engine/runs.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ClusterFile } from '../config/schema.ts'
import { readSecret } from '../config/secret-source.ts'
import { durationToSeconds } from '../config/time-limits.ts'
import {
  describeHangingDetectIp,
  findIdentityProblems,
  type NodeStatus,
  nodeStatusScript,
  parseNodeStatus,
} from '../dcos/node.ts'
import { verifyMemberIdentity } from '../ensemble/identity.ts'
import type { ZookeeperSetup } from '../ensemble/installation.ts'
import {
  bootstrapHostName,
  type ClusterContext,
  type ClusterNode,
  getSshTarget,
  type LoginStatus,
} from './cluster-context.ts'
import { getEnsembleMember } from './kind.ts'
import { openAccountSigningKeys, openStore } from './open-store.ts'

/** Creates the context without connecting. Each node is connected when it is first needed. */
export function createClusterContext(file: ClusterFile, environment: NodeJS.ProcessEnv): ClusterContext {
  const nodes = new Map<NodeName, ClusterNode>()
  const reached = new Map<NodeName, HostPool>()
  const atLogin = new Map<NodeName, LoginStatus>()
  const setupAtLogin = new Map<NodeName, ZookeeperSetup>()
  const mayBeEmpty = new Set<NodeName>()
  const learn = (found: readonly ClusterNode[]) => {
    for (const { name, address } of found) refuseDuplicateName(name, address, nodes.get(name)?.address ?? address)
    const fresh = found.filter(({ name }) => !nodes.has(name))
    for (const node of fresh) nodes.set(node.name, node)
    if (fresh.length === 0) return
    const hosts = file.members
      ? openMemberHosts(file, environment, setupAtLogin)
      : openDcosHosts(file, fresh, environment, atLogin, mayBeEmpty)
    for (const { name } of fresh) reached.set(name, hosts)
  }
  learn(file.masters.map(({ name, address }) => ({ name, address, role: 'master' })))
  if (file.bootstrap) reached.set(bootstrapHostName, openBootstrapHosts(file, file.bootstrap, environment))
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
        if (hosts) return withWaitIndicator('the login to', name, hosts.host(name, rootScripts))
        throw refusedError(`There is no node ${name} in ${file.cluster.name}.`)
      },
      close: async () => void (await Promise.all([...new Set(reached.values())].map(hosts => hosts.close()))),
    },
    addAgents: agents => learn(agents.map(({ name, address }) => ({ name, address, role: 'agent' }))),
    store: () => openStore(file),
    stateFolder: dirname(getRunsFolder(environment, file.cluster.name)),
    signing: openAccountSigningKeys(file, environment),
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
  throw refusedError(
    `Two nodes are called ${name}: ${known} and ${address}.`,
    `give one of them another name in the cluster file:  nodes: { ${address}: { name: … } }`,
  )
}

function openDcosHosts(
  file: ClusterFile,
  nodes: readonly ClusterNode[],
  environment: NodeJS.ProcessEnv,
  atLogin: Map<NodeName, LoginStatus>,
  mayBeEmpty: ReadonlySet<NodeName>,
): HostPool {
  return createHostPool({
    nodes: nodes.map(node => getSshTarget(file, node)),
    ...getLoginOptions(file, environment),
    async afterLogin(host) {
      const node = nodes.find(({ name }) => name === host.name)
      const status = node && (await verifyNodeIdentity(host, file, node, mayBeEmpty.has(node.name)))
      if (status) atLogin.set(host.name, { status, at: performance.now() })
    },
  })
}

function openMemberHosts(
  file: ClusterFile,
  environment: NodeJS.ProcessEnv,
  setups: Map<NodeName, ZookeeperSetup>,
): HostPool {
  const { members = [], ssh } = file
  return createHostPool({
    nodes: members.map(member => getSshTarget(file, member)),
    ...getLoginOptions(file, environment),
    async afterLogin(host) {
      const member = getEnsembleMember({ file }, host.name)
      setups.set(host.name, await verifyMemberIdentity(host, member, members, ssh.sudoPassword ? 'login' : 'root'))
    },
  })
}

function getLoginOptions(
  { ssh }: ClusterFile,
  environment: NodeJS.ProcessEnv,
): Pick<HostPoolOptions, 'ssh' | 'pulse' | 'sudoPassword'> {
  const sudo = ssh.sudoPassword
  return {
    ssh: { ...ssh, agent: environment.SSH_AUTH_SOCK },
    pulse: { ...defaultKeepalive, connectTimeoutMs: durationToSeconds(ssh.connectWithin) * 1000 },
    ...(sudo ? { sudoPassword: () => readSecret('The sudo password', sudo, environment) } : {}),
  }
}

/** The bootstrap host has no role or cluster id to check: only its host key identifies it. */
function openBootstrapHosts(
  file: ClusterFile,
  { host, port, user, jump }: NonNullable<ClusterFile['bootstrap']>,
  environment: NodeJS.ProcessEnv,
): HostPool {
  return createHostPool({
    nodes: [{ name: bootstrapHostName, address: host, host, port, user, jump }],
    ...getLoginOptions(file, environment),
    afterLogin: async () => {},
  })
}

const scriptTimeoutMs = 30_000

/** An empty master can't be used, so it counts as unreachable. Work that doesn't need it continues. */
class EmptyMasterError extends NodeUnreachableError {}

/**
 * Checks that this is the expected node, since addresses get reused. If sudo needs a password, the check runs as the
 * login user, so that a wrong machine never sees the password. Returns the node's status if it was read as root.
 * @throws DcosctlError REFUSED; NodeUnreachableError for an empty master, EmptyMachineError for an empty agent
 */
export async function verifyNodeIdentity(
  host: Host,
  { cluster, ssh }: ClusterFile,
  node: ClusterNode,
  mayBeEmpty: boolean,
): Promise<NodeStatus | undefined> {
  const { stdout, exit } = await host.run(nodeStatusScript, {
    purpose: 'identifying the node',
    as: ssh.sudoPassword ? 'login' : 'root',
    timeoutMs: scriptTimeoutMs,
  })
  const status = parseNodeStatus(stdout)
  if (status.detectIpHangs) throw new NodeTimeoutError(node.name, describeHangingDetectIp(node.name))
  const meant = { ...node, clusterId: cluster.id, mayBeEmpty }
  const wrong = findIdentityProblems(status, meant)
  if (wrong.length === 0) return exit === 0 && !ssh.sudoPassword ? status : undefined
  const details = {
    what: `The machine that answers as ${node.name} is not the one in the cluster file: ${wrong.join('; ')}.`,
    state: 'Nothing was changed on it.',
    next: ['compare the cluster file with the machine: masters, nodes, cluster.id'],
  }
  if (findIdentityProblems(status, { ...meant, mayBeEmpty: true }).length > 0)
    throw new DcosctlError('REFUSED', details)
  const reinstall = `if its disk was replaced:  dcosctl node reinstall ${node.name} --accept empty-machine --reason '…'`
  const next = [reinstall, ...details.next]
  if (node.role !== 'master') throw new EmptyMachineError(node.name, { ...details, next })
  const what = `The machine that answers as ${node.name} is empty, or is not the one in the cluster file: ${wrong.join('; ')}`
  throw new EmptyMasterError(node.name, { ...details, what, next })
}
