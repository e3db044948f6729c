// A ZooKeeper ensemble without DC/OS: the cluster file says where each member's server is.

import { refusedError, usageError } from '../../base/errors.ts'
import { shell, suggest } from '../../base/text/suggestion.ts'
import { useSudoSuggestion } from '../../clients/ssh/sudo.ts'
import { compareNamesNaturally } from '../../plan/facts/ranks.ts'
import type { NodeName } from '../../plan/types.ts'
import type { EnsembleMember } from '../config/schema.ts'
import { createContainerSuggestion, isContainerLost, locateMember } from '../ensemble/container/location.ts'
import {
  describeSettingsDifference,
  verifyAddressOfChangingMember,
  verifyMemberIdentity,
} from '../ensemble/identity.ts'
import { lacksPeers } from '../ensemble/member-faults.ts'
import { getServerManager, inspectMember } from '../ensemble/server.ts'
import type { ServerManager } from '../ensemble/server-manager.ts'
import type { LoggingServer } from '../host/log-files.ts'
import { suggestMovingData } from '../host/next-boot.ts'
import { buildMemberServiceLayout } from '../host/service-layout.ts'
import { createTunnelledClientPort } from './client-port.ts'
import { getSshTarget, listMasterNames } from './cluster-context.ts'
import type { ClusterKindAdapter, ContextWithClusterFile } from './cluster-kind.ts'
import { withOwnAddress } from './container-port.ts'

/** After the login, a container has the name and the folders on the host that it was found with. */
export function findEnsembleMember(ctx: ContextWithClusterFile, node: NodeName): EnsembleMember | undefined {
  const member = ctx.changingMembers?.get(node) ?? ctx.file.members?.find(({ name }) => name === node)
  return ctx.pinnedMembers?.get(node) ?? (member && locateMember(member, ctx.setupAtLogin?.get(node)))
}

/**
 * Returns the member's entry in the cluster file.
 * @throws DcosctlError REFUSED if there is none
 */
export function getEnsembleMember(ctx: ContextWithClusterFile, node: NodeName): EnsembleMember {
  const member = findEnsembleMember(ctx, node)
  if (member) return member
  throw refusedError(`There is no member ${node} in ${ctx.file.cluster.name}.`)
}

export const getManagerOfMember = (ctx: ContextWithClusterFile, node: NodeName): ServerManager =>
  getServerManager(getEnsembleMember(ctx, node))

/** Returns undefined for a member in a container, whose log the runtime keeps. Log in first. */
export function findLoggingServer(
  { setupAtLogin }: Pick<ContextWithClusterFile, 'setupAtLogin'>,
  member: EnsembleMember | undefined,
): LoggingServer | undefined {
  if (!member || member.container) return undefined

  const config = setupAtLogin?.get(member.name)?.config ?? member.config ?? ''
  return { user: member.runAs, unit: member.unit, config }
}

/** Returns those of the members to which a plan must give a unit. */
export const listMembersWithoutUnit = (ctx: ContextWithClusterFile, nodes: readonly NodeName[]): readonly NodeName[] =>
  nodes.filter(node => getManagerOfMember(ctx, node).needsStandInUnit).toSorted(compareNamesNaturally)

/** @throws DcosctlError REFUSED */
export function assertSudoIsOn({ file }: ContextWithClusterFile, operationLabel: string): void {
  if (file.ssh.sudo === false)
    throw refusedError(
      `${operationLabel} stops ZooKeeper, which needs sudo, and the cluster file has \`sudo: false\`.`,
      useSudoSuggestion,
    )
}

export const zookeeperEnsembleAdapter: ClusterKindAdapter = {
  knowsAllServers: ({ file: { members = [] }, setupAtLogin }) =>
    [...(setupAtLogin?.values() ?? [])].every(
      setup => setup.myidProblem || lacksPeers(setup, members) || !describeSettingsDifference(setup, members),
    ),
  lagSuggestion: suggest`look at the load and the disks:  dcosctl node exec --members -- vmstat 1 3`,
  listMastersWithShell: listMasterNames,
  logIn: ({ hosts }, nodeName) => hosts.host(nodeName),
  getClientPort(ctx, memberName) {
    const member = getEnsembleMember(ctx, memberName)
    const clientPort = createTunnelledClientPort(ctx, memberName, getServerManager(member).settings, member.knownAs)
    return member.container ? withOwnAddress(ctx, memberName, member.container, clientPort) : clientPort
  },
  getLogins(file, nodes, loginRecords) {
    const { members = [], ssh } = file
    const inspectionRunAs = ssh.sudoPassword ? 'login' : 'root'
    const getMember = ({ name }: { readonly name: NodeName }) => getEnsembleMember({ file, ...loginRecords }, name)
    return {
      nodes: nodes.map(node => getSshTarget({ ...file, masters: [getMember(node)] }, node)),
      async afterLogin(memberHost) {
        const memberSetup = loginRecords.changingMembers?.has(memberHost.name)
          ? await verifyAddressOfChangingMember(memberHost, getMember(memberHost), inspectionRunAs)
          : await verifyMemberIdentity(
              memberHost,
              getMember(memberHost),
              members,
              inspectionRunAs,
              loginRecords.pinnedMembers?.has(memberHost.name),
            )
        if (memberSetup) loginRecords.setupAtLogin.set(memberHost.name, memberSetup)
      },
    }
  },
  // dcosctl writes no id into an ensemble, and identifies the members at login.
  getExpectedClusterId: () => undefined,
  listDcosMasters: () => [],
  assertDiscoverable: (ctx, memberName) => void getEnsembleMember(ctx, memberName),
  noNodesChosenError: () => usageError('Name the members, or say --members.', suggest`see them:  dcosctl status`),
  getZookeeperServer: (ctx, memberName) => getManagerOfMember(ctx, memberName).settings,
  listZookeeperPeers: ({ file: { members = [] }, setupAtLogin }, memberName) =>
    (setupAtLogin?.get(memberName)?.servers ?? []).flatMap(server =>
      members.filter(({ id }) => id === server.id && !server.isObserver).map(({ name }) => ({ ...server, name })),
    ),
  getServiceLayout: (ctx, node) =>
    buildMemberServiceLayout({ ...getEnsembleMember(ctx, node), config: ctx.setupAtLogin?.get(node)?.config }),
  moveDataAdvice: suggestMovingData,
  hostSoftware: 'kernel and Java',
  isObserver: (ctx, node) => getEnsembleMember(ctx, node).observer === true,
  findZookeeperProcess: async (ctx, node) =>
    (await inspectMember(await ctx.hosts.host(node), getEnsembleMember(ctx, node))).process,
  buildZookeeperLogsCommand(ctx, nodes) {
    const anyNode = nodes[0] ?? listMasterNames(ctx).find(name => !zookeeperEnsembleAdapter.isObserver(ctx, name)) ?? ''
    const unitFlag = getEnsembleMember(ctx, anyNode).container
      ? []
      : ['--unit', getManagerOfMember(ctx, anyNode).settings.unit]
    return shell`dcosctl node logs ${nodes.length > 0 ? nodes : '--members'} ${unitFlag}`
  },
  async suggestZookeeperFix(ctx, membersOutOfQuorum, checkAwaitingQuorum) {
    const isAwaitingQuorumFlags = await Promise.all(membersOutOfQuorum.map(checkAwaitingQuorum))
    const downMemberName = membersOutOfQuorum.find((_, absentMemberIndex) => !isAwaitingQuorumFlags[absentMemberIndex])
    if (downMemberName === undefined)
      return 'ZooKeeper runs; make sure that the members reach each other on the ports of their server lines'
    return isContainerLost(getEnsembleMember(ctx, downMemberName), ctx.setupAtLogin?.get(downMemberName))
      ? `on ${downMemberName}, ${createContainerSuggestion}`
      : getManagerOfMember(ctx, downMemberName).fixSuggestion
  },
  describeForeignZnodes: () => [],
}
