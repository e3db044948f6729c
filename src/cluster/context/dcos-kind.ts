// A DC/OS cluster: ZooKeeper runs on the masters, always in the same place.

import { DcosctlError, type ErrorDetails, usageError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import {
  formatScriptFailureReason,
  MachineLacksRoleOrClusterIdError,
  NodeTimeoutError,
  NodeUnreachableError,
} from '../../clients/ssh/errors.ts'
import type { Host } from '../../clients/ssh/host.ts'
import type { ClusterFile } from '../config/schema.ts'
import {
  describeHangingDetectIp,
  detectIpFile,
  findIdentityProblems,
  isDetectIpWrong,
  type NodeStatus,
  nodeStatusScript,
  parseNodeStatus,
} from '../dcos/node.ts'
import { recoverSuggestion } from '../dcos/recovery-hold.ts'
import { dcosZookeeperServerSettings } from '../dcos/service-data.ts'
import { buildNodeLogsCommand, suggestUnitRestart } from '../dcos/units.ts'
import { describeNonDcosZnodes } from '../dcos/znodes.ts'
import { dcosServiceLayout } from '../host/service-layout.ts'
import { UnidentifiedMachineError, WrongMachineError } from '../host/wrong-machine.ts'
import { createTunnelledClientPort } from './client-port.ts'
import { type ClusterNode, getSshTarget, listMasterNames } from './cluster-context.ts'
import type { ClusterKindAdapter } from './cluster-kind.ts'
import { suggestDiskOrClockFix } from './host-faults.ts'

export const dcosClusterAdapter: ClusterKindAdapter = {
  knowsAllServers: () => true,
  lagSuggestion: suggest`look at the load and the disks:  dcosctl node exec --masters -- vmstat 1 3`,
  listMastersWithShell: listMasterNames,
  logIn: ({ hosts }, nodeName) => hosts.host(nodeName),
  getClientPort: (ctx, nodeName) => createTunnelledClientPort(ctx, nodeName, dcosZookeeperServerSettings),
  getLogins: (file, nodes, { statusAtLogin, acceptedEmptyNodes, temporaryClusterIds }) => ({
    nodes: nodes.map(node => getSshTarget(file, node)),
    async afterLogin(sshHost) {
      const node = nodes.find(({ name }) => name === sshHost.name)
      const nodeStatus =
        node && (await verifyNodeIdentity(sshHost, file, node, acceptedEmptyNodes.has(node.name), temporaryClusterIds))
      if (nodeStatus) statusAtLogin.set(sshHost.name, { status: nodeStatus, timeMs: performance.now() })
    },
  }),
  getExpectedClusterId: ({ file }) => file.cluster.id,
  listDcosMasters: listMasterNames,
  // Accept every name: it may belong to an agent that is not discovered yet.
  assertDiscoverable: () => {},
  noNodesChosenError: () =>
    usageError('Name the nodes, or say --masters or --agents.', suggest`see all nodes:  dcosctl node list`),
  getZookeeperServer: () => dcosZookeeperServerSettings,
  // Source: dcos/dcos packages/exhibitor/extra/start_exhibitor.py.
  listZookeeperPeers: ({ file }) =>
    file.masters.map(({ name, address }) => ({ name, host: address, quorumPort: 2888, electionPort: 3888 })),
  getServiceLayout: () => dcosServiceLayout,
  moveDataAdvice: 'move it to a disk',
  hostSoftware: 'kernel, Docker and Java',
  isObserver: () => false,
  findZookeeperProcess: async () => undefined,
  buildZookeeperLogsCommand: (_, nodeNames) => buildNodeLogsCommand('zookeeper', ...nodeNames),
  async suggestZookeeperFix(ctx, mastersOutOfQuorum, checkAwaitingQuorum) {
    const absentMasterDiagnoses = await Promise.all(
      mastersOutOfQuorum.map(async node => {
        const [diskOrClockFix, waits] = await Promise.all([suggestDiskOrClockFix(ctx, node), checkAwaitingQuorum(node)])
        return { node, hostFix: diskOrClockFix, waits }
      }),
    )
    const downDiagnosis = absentMasterDiagnoses.find(({ waits }) => !waits)
    if (downDiagnosis) return downDiagnosis.hostFix ?? suggestUnitRestart(downDiagnosis.node, 'zookeeper')
    const logsSuggestion = suggest`ZooKeeper runs; see why it can't agree on a leader (ports 2888 and 3888):  ${buildNodeLogsCommand('zookeeper', ...mastersOutOfQuorum)}`
    return absentMasterDiagnoses.find(({ hostFix }) => hostFix)?.hostFix ?? logsSuggestion
  },
  describeForeignZnodes: describeNonDcosZnodes,
}

const scriptTimeoutMs = 30_000

/**
 * A master whose machine has no DC/OS role or cluster id. It can't be used, so it counts as unreachable, and work that
 * doesn't need it continues.
 */
export class EmptyMasterError extends NodeUnreachableError {}

/** The machine has the node's address and role, but the id of another cluster, such as a newly installed one. */
export class OtherClusterIdError extends DcosctlError {
  readonly clusterId: string
  constructor(foundClusterId: string, details: ErrorDetails) {
    super('REFUSED', details)
    this.clusterId = foundClusterId
  }
}

/**
 * Checks that this is the expected node, since addresses get reused. If sudo needs a password, the check runs as the
 * login user, so that a wrong machine never sees the password. Returns the node's status if it was read as root.
 * @throws DcosctlError REFUSED; NodeUnreachableError for an empty master, MachineLacksRoleOrClusterIdError for an empty agent
 */
export async function verifyNodeIdentity(
  host: Host,
  { cluster, ssh }: ClusterFile,
  node: ClusterNode,
  mayBeEmpty: boolean,
  temporaryClusterIds?: ReadonlySet<string>,
): Promise<NodeStatus | undefined> {
  const { stdout, stderr, exit } = await host.run(nodeStatusScript, {
    purpose: 'identifying the node',
    runAs: ssh.sudoPassword ? 'login' : 'root',
    timeoutMs: scriptTimeoutMs,
  })
  const nodeStatus = parseNodeStatus(stdout)
  if (nodeStatus.detectIpHangs) throw new NodeTimeoutError(node.name, describeHangingDetectIp(node.name))
  const { clusterId = cluster.id } = nodeStatus
  const expectedNode = { ...node, clusterId: temporaryClusterIds?.has(clusterId) ? clusterId : cluster.id, mayBeEmpty }
  const mismatches = findIdentityProblems(nodeStatus, expectedNode)
  if (mismatches.length === 0) return exit === 0 && !ssh.sudoPassword ? nodeStatus : undefined
  const details = {
    what: `The machine that answers as ${node.name} is not the one in the cluster file: ${mismatches.join('; ')}.`,
    state: 'Nothing was changed on it.',
    next: [
      !isDetectIpWrong(nodeStatus, node.address)
        ? 'compare the cluster file with the machine: masters, nodes, cluster.id'
        : suggest`log in to ${node.name}, and make that script print only ${node.address}:  sh -x ${detectIpFile}`,
    ],
  }
  const hasNoAddress = nodeStatus.detectIp === undefined && nodeStatus.addresses.length === 0
  const otherProblems = findIdentityProblems(
    { ...nodeStatus, detectIp: node.address },
    { ...expectedNode, mayBeEmpty: true },
  )
  if (otherProblems.length === 0 && hasNoAddress)
    throw new UnidentifiedMachineError('REFUSED', {
      ...details,
      what: `The machine that answers as ${node.name} can't say its address: ${formatScriptFailureReason({ exit, stderr })}`,
      next: [suggest`log in to ${node.name}, and look for errors of its disks:  dmesg`],
    })
  if (otherProblems.length === 0 && isDetectIpWrong(nodeStatus, node.address))
    throw new UnidentifiedMachineError('REFUSED', details)
  if (findIdentityProblems(nodeStatus, { ...expectedNode, clusterId, mayBeEmpty: true }).length > 0)
    throw new WrongMachineError('REFUSED', details)
  if (clusterId !== expectedNode.clusterId)
    throw new OtherClusterIdError(clusterId, {
      ...details,
      next: [...details.next, ...(node.role === 'master' ? [recoverSuggestion] : [])],
    })
  const reinstallHint = suggest`if its disk was replaced:  dcosctl node reinstall ${node.name} --accept empty-machine --reason '…'`
  const suggestions = [reinstallHint, ...details.next]
  if (node.role !== 'master') throw new MachineLacksRoleOrClusterIdError(node.name, { ...details, next: suggestions })
  const what = `The machine that answers as ${node.name} is empty, or is not the one in the cluster file: ${mismatches.join('; ')}`
  throw new EmptyMasterError(node.name, { ...details, what, next: [reinstallHint, recoverSuggestion, ...details.next] })
}
