// Creates the ClusterContext for a cluster file. Commands use `cli/open-cluster.ts` instead.

import { dirname } from 'node:path'
import { refusedError } from '../../base/errors.ts'
import type { Reporter } from '../../base/reporter.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { withWaitIndicator } from '../../base/text/waiting.ts'
import type { HostPool, LoginHistory } from '../../clients/ssh/host.ts'
import { createHostPool, defaultLoginTimeoutAndKeepalive, type HostPoolOptions } from '../../clients/ssh/host-pool.ts'
import type { NodeSshAddress } from '../../clients/ssh/route.ts'
import { getRunsFolder } from '../../engine/runs.ts'
import type { NodeName } from '../../plan/types.ts'
import { shellRequiredError } from '../config/cluster-kinds.ts'
import type { ClusterFile, EnsembleMember } from '../config/schema.ts'
import { readSecret } from '../config/secret-source.ts'
import { durationToSeconds } from '../config/time-limits.ts'
import type { ZookeeperSetup } from '../ensemble/installation.ts'
import { bootstrapHostName, type ClusterContext, type ClusterNode, type NodeStatusAtLogin } from './cluster-context.ts'
import { getViaHostName } from './container-port.ts'
import { getClusterKindAdapter } from './kind.ts'
import { openAccountSigningKeys, openStore } from './open-store.ts'

/** Creates the context without connecting. Each node is connected when it is first needed. */
export function createClusterContext(
  clusterFile: ClusterFile,
  environment: NodeJS.ProcessEnv,
  reporter: Reporter,
): ClusterContext & AsyncDisposable {
  const byName = new Map<NodeName, ClusterNode>()
  const poolsByNode = new Map<NodeName, HostPool>()
  const statusAtLogin = new Map<NodeName, NodeStatusAtLogin>()
  const setupAtLogin = new Map<NodeName, ZookeeperSetup>()
  const acceptedEmptyNodes = new Set<NodeName>()
  const temporaryClusterIds = new Set<string>()
  const changingMembers = new Map<NodeName, EnsembleMember>()
  const pinnedMembers = new Map<NodeName, EnsembleMember>()
  const logins: LoginHistory = { certificates: new Map(), refusedBy: new Set() }
  let keepsIdle = true
  const addNodes = (nodesToAdd: readonly ClusterNode[]) => {
    for (const { name, address } of nodesToAdd) refuseDuplicateName(name, address, byName.get(name)?.address ?? address)
    const newNodes = nodesToAdd.filter(({ name }) => !byName.has(name))
    for (const newNode of newNodes) byName.set(newNode.name, newNode)
    if (newNodes.length === 0) return
    const loginRecords = {
      statusAtLogin,
      setupAtLogin,
      acceptedEmptyNodes,
      temporaryClusterIds,
      changingMembers,
      pinnedMembers,
    }
    const loginOptions = getClusterKindAdapter({ file: clusterFile }).getLogins(clusterFile, newNodes, loginRecords)
    if (!loginOptions) return
    const newNodesHostPool = createHostPool({
      ...loginOptions,
      ...getLoginOptions(clusterFile, environment),
      logins,
      keepsIdle: () => keepsIdle,
    })
    for (const { name } of newNodes) poolsByNode.set(name, newNodesHostPool)
  }
  addNodes(clusterFile.masters.map(({ name, address }) => ({ name, address, role: 'master' })))
  if (clusterFile.bootstrap) {
    const { host, port, user, jump } = clusterFile.bootstrap
    const bootstrapSshAddress = { name: bootstrapHostName, address: host, host, port, user, jumpHosts: jump }
    poolsByNode.set(bootstrapHostName, openOtherHost(clusterFile, bootstrapSshAddress, environment, logins))
  }
  for (const via of Object.values(clusterFile.via ?? {})) {
    const { host, port, user, jump } = via
    if (host === undefined) continue
    const pool = openOtherHost(
      clusterFile,
      { name: host, address: host, host, port, user, jumpHosts: jump },
      environment,
      logins,
    )
    poolsByNode.set(getViaHostName(via), { host: () => pool.host(host), close: () => pool.close() })
  }
  return {
    file: clusterFile,
    nodes: byName,
    atLogin: statusAtLogin,
    setupAtLogin,
    mayBeEmpty: acceptedEmptyNodes,
    temporaryClusterIds,
    changingMembers,
    pinnedMembers,
    setChangingMember(changingMember) {
      changingMembers.set(changingMember.name, changingMember)
      // Another machine takes its name, and needs a login of its own.
      if (byName.get(changingMember.name)?.address !== changingMember.address) byName.delete(changingMember.name)
      addNodes([{ name: changingMember.name, address: changingMember.address, role: 'master' }])
    },
    plannedNames: new Map(),
    cache: new Map(),
    reporter,
    hosts: {
      logins,
      startClosingIdle() {
        keepsIdle = false
      },
      host(nodeName, rootScriptCount) {
        const hostPool = poolsByNode.get(nodeName)
        if (hostPool) return withWaitIndicator('the login to', nodeName, hostPool.host(nodeName, rootScriptCount))
        if (byName.has(nodeName)) return Promise.reject(shellRequiredError(clusterFile.cluster.name, 'This'))
        throw refusedError(`There is no node ${nodeName} in ${clusterFile.cluster.name}.`)
      },
      close: async () => void (await Promise.all([...new Set(poolsByNode.values())].map(hostPool => hostPool.close()))),
    },
    addAgents: agents => addNodes(agents.map(({ name, address }) => ({ name, address, role: 'agent' }))),
    store: () => openStore(clusterFile),
    stateFolder: dirname(getRunsFolder(environment, clusterFile.cluster.name)),
    signing: openAccountSigningKeys(clusterFile, environment),
    async close() {
      await this.hosts.close()
    },
    [Symbol.asyncDispose]() {
      return this.close()
    },
  }
}

/**
 * Rejects two nodes with the same name, because a step could then reach the wrong one.
 * @throws DcosctlError REFUSED
 */
function refuseDuplicateName(nodeName: NodeName, newAddress: string, knownAddress: string): void {
  if (newAddress === knownAddress) return
  throw refusedError(
    `Two nodes are called ${nodeName}: ${knownAddress} and ${newAddress}.`,
    suggest`give one of them another name in the cluster file:  nodes: { ${newAddress}: { name: … } }`,
  )
}

function getLoginOptions(
  { ssh }: ClusterFile,
  environment: NodeJS.ProcessEnv,
): Pick<HostPoolOptions, 'ssh' | 'pulse' | 'sudoPassword' | 'isSudoOff'> {
  const sudoSecretSource = ssh.sudoPassword
  return {
    ssh: { ...ssh, agent: environment.SSH_AUTH_SOCK },
    pulse: { ...defaultLoginTimeoutAndKeepalive, connectTimeoutMs: durationToSeconds(ssh.connectWithin) * 1000 },
    isSudoOff: ssh.sudo === false,
    ...(sudoSecretSource ? { sudoPassword: () => readSecret('The sudo password', sudoSecretSource, environment) } : {}),
  }
}

/**
 * Creates the SSH connection pool for a host that is no node, such as the bootstrap host. It has no role or cluster id
 * to check: only its host key identifies it.
 */
export function openOtherHost(
  file: ClusterFile,
  sshAddress: NodeSshAddress,
  environment: NodeJS.ProcessEnv,
  logins?: LoginHistory,
): HostPool & AsyncDisposable {
  return createHostPool({
    nodes: [sshAddress],
    ...getLoginOptions(file, environment),
    logins,
    afterLogin: async () => {},
  })
}
