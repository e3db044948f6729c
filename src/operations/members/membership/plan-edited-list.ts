// Plans `node restart --members` after the operator's own tool has changed the list of servers. Changes nothing.

import { errorMessage, refusedError } from '../../../base/errors.ts'
import { prefixSuggestion, suggest } from '../../../base/text/suggestion.ts'
import { applyMemberEdit } from '../../../cluster/config/edit-members.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { getEnsembleMember } from '../../../cluster/context/ensemble-kind.ts'
import { inspectMemberHost } from '../../../cluster/discovery/zookeeper/ensemble.ts'
import {
  describeSettingsDifference,
  listKnownServers,
  suggestRenewingMembers,
} from '../../../cluster/ensemble/identity.ts'
import { compareWithMember, type ZookeeperSetup } from '../../../cluster/ensemble/installation.ts'
import { lacksPeers } from '../../../cluster/ensemble/member-faults.ts'
import type { ZooCfgServer } from '../../../formats/zookeeper/zoo-cfg.ts'
import type { MemberEdit } from '../../../plan/actions/membership.ts'
import type { DcosPlan } from '../../../plan/dcos-plan.ts'
import {
  describeServerRoles,
  formatServerLine,
  hasGroups,
  haveSameRoles,
  type ListedServer,
  type ServerList,
} from '../../../plan/server-lines.ts'
import type { NodeName } from '../../../plan/types.ts'
import { isServing, sortMembersByRole } from '../order.ts'
import { identifyMachine, resolveOnMember } from './new-machine.ts'
import { type MembershipFlags, planChanges } from './plan-changes.ts'
import { findRunningList } from './reconfig.ts'
import { assertSafeInOneRound } from './safe-order.ts'
import { nameServerLines, surveyEnsemble, toListedServer } from './survey.ts'

async function findEditedSetup(ctx: ClusterContext): Promise<ZookeeperSetup | undefined> {
  const { members = [] } = ctx.file
  await Promise.allSettled(members.map(({ name }) => ctx.hosts.host(name)))
  for (const { name } of members) {
    const memberSetup = ctx.setupAtLogin?.get(name)
    if (!memberSetup || (memberSetup.pendingEdit ?? memberSetup.myidProblem) !== undefined) continue
    if (lacksPeers(memberSetup, members)) continue
    const { servers } = memberSetup
    if (describeSettingsDifference(memberSetup, members) !== undefined) return memberSetup
    // The cluster file has no groups.
    if (hasGroups(servers) && !haveSameRoles(servers, (await findRunningList(ctx, name)) ?? servers)) return memberSetup
  }
  return undefined
}

/**
 * Returns undefined if no list was edited.
 * @throws DcosctlError REFUSED, with the steps that would be safe
 */
export async function planEditedList(ctx: ClusterContext, flags: MembershipFlags): Promise<DcosPlan | undefined> {
  const { members = [], cluster } = ctx.file
  const editedSetup = await findEditedSetup(ctx)
  if (!editedSetup) return undefined
  const { servers } = editedSetup
  const keptLines = listKnownServers(editedSetup, members)
  const leavingNodes = members.filter(({ id }) => !keptLines.some(server => server.id === id)).map(({ name }) => name)
  const survey = await surveyEnsemble(ctx, leavingNodes)
  const stayers = [...survey.setups].filter(([node]) => !leavingNodes.includes(node))
  if (stayers.some(([, setup]) => !haveSameRoles(setup.servers, servers)))
    throw refusedError(
      `The files disagree: ${stayers.map(([node, stayingSetup]) => `${node} has ${describeServerRoles(stayingSetup.servers)}`).join('; ')}.`,
      'give all members the same list, and repeat this command',
      'after an abandoned `node add` or `node remove`, repeat that one',
    )
  const movedServer = servers.find(server => !keptLines.includes(server) && members.some(({ id }) => id === server.id))
  if (movedServer)
    throw refusedError(
      `The files give server.${movedServer.id} the new host ${movedServer.host}. During the restarts, two machines could use that vote.`,
      suggest`undo the edit, and:  dcosctl node replace ${leavingNodes.slice(0, 1)} --with ${movedServer.host}`,
      prefixSuggestion('if it is the same machine, ', suggestRenewingMembers(getEnsembleMember(ctx, survey.donor))),
    )

  const savedList = survey.list.map(server => ({
    ...server,
    isObserver: getEnsembleMember(ctx, server.name).observer === true,
  }))
  const runningListByNode = new Map(
    await Promise.all([...survey.setups.keys()].map(async node => [node, await findRunningList(ctx, node)] as const)),
  )
  const getLiveList = (node: NodeName, knownServers: ServerList): ServerList => {
    const runningServers = runningListByNode.get(node)
    return runningServers ? nameServerLines(runningServers, knownServers) : savedList
  }
  for (const [node] of stayers) assertSafeInOneRound(getLiveList(node, savedList), nameServerLines(servers, savedList))

  const joiningServers = await Promise.all(
    servers.filter(line => !keptLines.includes(line)).map(line => findStartedServer(ctx, line, servers, survey.donor)),
  )
  const allServers = [...savedList, ...joiningServers.map(({ server }) => server)]
  const editedServerList = nameServerLines(servers, allServers)
  const possibleListsByNode = new Map<NodeName, readonly ServerList[]>([
    ...[...survey.setups].map(
      ([node, setup]) => [node, [getLiveList(node, allServers), nameServerLines(setup.servers, allServers)]] as const,
    ),
    ...joiningServers.map(({ server }) => [server.name, [editedServerList]] as const),
  ])
  const editsByNode = new Map<NodeName, MemberEdit>(joiningServers.map(({ server, edit }) => [server.name, edit]))
  for (const { name, isObserver: willObserve } of editedServerList)
    if (savedList.some(oldServer => oldServer.name === name && oldServer.isObserver !== willObserve))
      editsByNode.set(name, { observer: willObserve })
  const donorRunningList = getLiveList(survey.donor, allServers)
  const oldServerList = savedList.map(server => donorRunningList.find(({ name }) => name === server.name) ?? server)
  const listChange = {
    initial: { list: oldServerList, listsByNode: possibleListsByNode, canReconfig: false },
    changes: [{ kind: 'apply', list: editedServerList }] as const,
  }
  return planChanges(
    ctx,
    survey,
    { ...listChange, title: `Apply the edited list of servers of ${cluster.name}`, editsByNode, newMachines: [] },
    flags,
  )
}

/** A server that serves has the data, so its vote may count. */
async function findStartedServer(
  ctx: ClusterContext,
  serverLine: ZooCfgServer,
  editedList: readonly ZooCfgServer[],
  donor: NodeName,
): Promise<{ readonly server: ListedServer; readonly edit: MemberEdit }> {
  const { id, host, isObserver } = serverLine
  const refuseWith = (problem: string): never => {
    throw refusedError(
      `The files have the new line ${formatServerLine(toListedServer(host, serverLine))}, but ${problem.replace(/\.$/, '')}.`,
      `set up ZooKeeper there like on ${donor}, with myid ${id} and the same list; start it, and repeat this command`,
      suggest`or undo the edit, and let dcosctl do all that:  dcosctl node add ${host}`,
    )
  }
  // The operator knows the new host's key as those of the others: by name, or by address.
  const loginHost = getEnsembleMember(ctx, donor).host ? host : ((await resolveOnMember(ctx, donor, host)) ?? host)
  const { name, address } = await identifyMachine(ctx, loginHost, donor).catch(error => refuseWith(errorMessage(error)))
  const { members = [] } = ctx.file
  if (members.some(candidate => candidate.name === name)) refuseWith(`that machine is ${name}`)
  const clusterFileEdit = {
    donor,
    address,
    ...(loginHost !== address && { host }),
    id,
    ...(host !== address && { knownAs: [host] }),
    observer: isObserver,
  }
  const newMember = applyMemberEdit(members, name, clusterFileEdit)
  ctx.setChangingMember?.(newMember)
  if (!(await sortMembersByRole(ctx, [name])).every(isServing)) refuseWith('ZooKeeper does not serve there')
  const setup = await inspectMemberHost(ctx, name).catch(error => refuseWith(errorMessage(error)))
  const setupMismatches = await compareWithMember(await ctx.hosts.host(name), 'root', newMember, setup)
  if (setupMismatches.length > 0) refuseWith(setupMismatches.join('; '))
  if (!haveSameRoles(setup.servers, editedList)) refuseWith(`its own file has ${describeServerRoles(setup.servers)}`)
  return { server: toListedServer(name, serverLine), edit: clusterFileEdit }
}
