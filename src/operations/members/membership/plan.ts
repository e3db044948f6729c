// Plans `node add`, `node remove` and `node replace`. Changes nothing.

import { isIP } from 'node:net'
import type { NewMachine } from '../../../../runbooks/change-membership.ts'
import { refusedError, usageError } from '../../../base/errors.ts'
import { formatFullList } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { applyMemberEdit } from '../../../cluster/config/edit-members.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { getEnsembleMember } from '../../../cluster/context/ensemble-kind.ts'
import { refuseIfSettingsChanged } from '../../../cluster/discovery/changed-settings.ts'
import { listKnownServers, listServersWithOtherRole } from '../../../cluster/ensemble/identity.ts'
import type { ZookeeperSetup } from '../../../cluster/ensemble/installation.ts'
import { getRunsFolder, listRuns } from '../../../engine/runs.ts'
import { isZooFlagOn, type ZooCfgServer } from '../../../formats/zookeeper/zoo-cfg.ts'
import type { MemberEdit } from '../../../plan/actions/membership.ts'
import type { DcosPlan } from '../../../plan/dcos-plan.ts'
import { getRunbookTraits } from '../../../plan/runbooks.ts'
import { type ListedServer, listVoters, type ServerList } from '../../../plan/server-lines.ts'
import { listTopLevelSteps, type NodeName } from '../../../plan/types.ts'
import { resolveNodeSelection } from '../../nodes/choose-nodes.ts'
import { parseInstallCommand, readInstallSecrets } from '../upgrade-request.ts'
import { inspectDonor } from './install.ts'
import { identifyMachine, type MachineIdentity, planNewMachine, resolveOnMember } from './new-machine.ts'
import { type MembershipFlags, planChanges } from './plan-changes.ts'
import { mayReconfig } from './reconfig.ts'
import type { MembershipChange } from './safe-order.ts'
import { type EnsembleSurvey, moveServer, nameServerLines, surveyEnsemble } from './survey.ts'

export interface MembershipRequest extends MembershipFlags {
  /** The hosts that join. With `remove`, the one that takes its place, which may be the member itself. */
  readonly add: readonly string[]
  readonly remove: readonly string[]
  readonly observer?: boolean
  readonly group?: number | undefined
  readonly 'install-command'?: string | undefined
}

interface Joiner {
  readonly change: Extract<MembershipChange, { server: ListedServer }>
  /** Undefined if it has the data and its entry already, from a run that was abandoned. */
  readonly edit: MemberEdit | undefined
}

/** @throws DcosctlError USAGE or REFUSED */
export async function planMembershipChange(ctx: ClusterContext, request: MembershipRequest): Promise<DcosPlan> {
  if (!request.reason && !request.plan)
    throw usageError('A change of members needs a reason, for the journal.', suggest`say why:  --reason '…'`)
  const { members = [] } = ctx.file
  const namesToRemove = request.remove.map(memberAlias => findMemberName(ctx, memberAlias) ?? memberAlias)
  const leavers = namesToRemove.length > 0 ? await resolveNodeSelection(ctx, { names: namesToRemove }) : []
  const survey = await surveyEnsemble(ctx, leavers)
  const { setups, list } = survey
  // An abandoned run leaves lists that lack a member, or a new server that calls itself an observer.
  const isEditedByHand = (setup: ZookeeperSetup): boolean =>
    listKnownServers(setup, members).length < setup.servers.length ||
    listServersWithOtherRole(setup.servers, members).some(({ id }) => id !== setup.myid)
  if ([...setups.values()].some(isEditedByHand)) await refuseIfSettingsChanged(ctx)
  const joiners = await findJoiners(
    ctx,
    survey,
    request,
    list.find(({ name }) => name === leavers[0]),
  )
  const joinerNames = joiners.map(({ change }) => change.server.name)
  const removals = leavers.filter(node => !joinerNames.includes(node)).map(node => ({ kind: 'remove', node }) as const)
  const isReconfigEnabled = [...setups.values()].every(({ settings }) => isZooFlagOn(settings.get('reconfigEnabled')))
  // An edit by hand may wait for a restart, so each server may also run with the list of the cluster file.
  const listsByNode = new Map(
    [...setups].map(([memberName, { servers }]) => [
      memberName,
      servers.length > 0 ? [list, nameServerLines(servers, list)] : [list],
    ]),
  )
  const listChange = {
    title: describeChange(joinerNames, leavers, ctx.file.cluster.name),
    initial: { list, listsByNode, canReconfig: isReconfigEnabled && (await mayReconfig(ctx, [survey.donor])) },
    // A dead voter only makes the quorum larger, and a live one helps to the end.
    changes: [
      ...removals.filter(({ node }) => !setups.has(node)),
      ...joiners.map(({ change }) => change),
      ...removals.filter(({ node }) => setups.has(node)),
    ],
    editsByNode: new Map(joiners.flatMap(({ change, edit }) => (edit ? [[change.server.name, edit] as const] : []))),
  }
  const newMachines = await planNewMachines(ctx, survey, [...listChange.editsByNode.keys()], request['install-command'])
  return planChanges(ctx, survey, { ...listChange, newMachines }, request)
}

function describeChange(joinerNames: readonly NodeName[], leaverNames: readonly NodeName[], cluster: string): string {
  const [joinersText, leaversText] = [formatFullList(joinerNames), formatFullList(leaverNames)]
  if (leaverNames.length === 0) return `Add ${joinersText} to ${cluster}`
  if (joinerNames.length === 0) return `Remove ${leaversText} from ${cluster}`
  return `Replace ${leaversText} of ${cluster} with ${joinersText === leaversText ? 'an empty machine' : joinersText}`
}

const findMemberName = ({ file: { members = [] } }: ClusterContext, nameOrHost: string): NodeName | undefined =>
  members.find(({ name, address, host, knownAs = [] }) => [name, address, host, ...knownAs].includes(nameOrHost))?.name

async function findJoiners(
  ctx: ClusterContext,
  survey: EnsembleSurvey,
  request: MembershipRequest,
  replacedServer: ListedServer | undefined,
): Promise<readonly Joiner[]> {
  const { list, setups, donor } = survey
  const donorServer = list.find(({ name }) => name === donor)
  if (request.add.length === 0 || !donorServer) return []
  const { members = [] } = ctx.file
  const { isObserver, group, weight } = replacedServer ?? chooseRole(list, request)
  const firstFreeId = 1 + Math.max(...list.map(({ id }) => id), ...(await listEarlierIds(ctx)))
  const joinerByName = new Map<NodeName, Joiner>()
  for (const host of request.add) {
    const machine = ctx.nodes.get(findMemberName(ctx, host) ?? '') ?? (await identifyMachine(ctx, host, donor))
    const move = replacedServer && (await findMoveOfName(ctx, survey, replacedServer, { ...machine, host }))
    const { name, address } = move ? { ...move, name: replacedServer.name } : machine
    const listed = list.find(candidate => candidate.name === name)
    const id = firstFreeId + joinerByName.size
    const listsIt = ({ servers }: ZookeeperSetup): boolean => servers.some(line => line.id === listed?.id)
    // Neither a new list nor an empty machine would be enough alone.
    if (listed && !setups.has(name) && ![...setups.values()].every(listsIt))
      throw refusedError(
        `${name} does not serve, and an unfinished run has left it out of some lists.`,
        'start its ZooKeeper, and repeat the command of that run',
        suggest`or take it out, and add it again afterwards:  dcosctl node remove ${name}`,
      )
    if (listed && listed === replacedServer) {
      if (setups.has(name))
        throw refusedError(
          `${name} serves, so it is no empty machine.`,
          suggest`name the machine that takes its place:  --with HOST`,
          suggest`or give it the data of the others:  dcosctl restore --only zookeeper --node ${name}`,
        )
      ctx.setChangingMember?.(applyMemberEdit(members, name, { donor, ...move }))
      joinerByName.set(name, {
        change: { kind: 'refill', server: listed, unusedServerId: id },
        edit: { donor, ...move },
      })
    } else if (listed) {
      // An abandoned run may have left it in some lists, as an observer, or with the weight 0.
      const shouldObserve = members.some(member => member.name === name && member.observer)
      const server = {
        ...listed,
        isObserver: shouldObserve,
        ...((listed.isObserver || (listed.group === 0 && listed.weight === 0)) && !shouldObserve && { group, weight }),
      }
      const isSameRole = (serverLine: ZooCfgServer) =>
        serverLine.id === server.id && serverLine.isObserver === shouldObserve && serverLine.weight === server.weight
      if (setups.has(name) && list.length > 1 && ![...setups.values()].every(({ servers }) => servers.some(isSameRole)))
        joinerByName.set(name, { change: { kind: 'add', server }, edit: undefined })
    } else if (!joinerByName.has(name)) {
      assertLoginsAdmitNewHost(setups.get(donor), name)
      const memberEdit = { donor, address, ...(host !== address && { host }), id, observer: isObserver }
      ctx.setChangingMember?.(applyMemberEdit(members, name, memberEdit))
      // A server listens where its own name leads, which is 127.0.1.1 on many machines.
      const resolvedIps = await Promise.all([...setups.keys(), name].map(asker => resolveOnMember(ctx, asker, host)))
      const resolvesRight = host !== address && resolvedIps.every(resolvedAddress => resolvedAddress === address)
      const server = moveServer({ ...donorServer, name, id, isObserver, group, weight }, resolvesRight ? host : address)
      joinerByName.set(name, {
        change: { kind: 'add', server },
        edit: { ...memberEdit, ...(resolvesRight && { knownAs: [host] }) },
      })
    }
  }
  if (joinerByName.size > 0) return [...joinerByName.values()]
  throw refusedError(
    `The ensemble has ${formatFullList(request.add)} already.`,
    replacedServer
      ? suggest`only remove the old server:  dcosctl node remove ${replacedServer.name}`
      : suggest`if an empty machine has its address:  dcosctl node replace ${request.add.slice(0, 1)}`,
  )
}

/**
 * ZooKeeper knows a server by the name in its line. If that now leads to the new machine on every member, no list has
 * to change. Returns what does change in the cluster file.
 */
async function findMoveOfName(
  ctx: ClusterContext,
  { setups, donor }: EnsembleSurvey,
  replaced: ListedServer,
  machine: MachineIdentity & { readonly host: string },
): Promise<{ readonly address: string; readonly host?: string } | undefined> {
  if (isIP(replaced.host) || setups.has(replaced.name)) return undefined
  const old = getEnsembleMember(ctx, replaced.name)
  const [address, ...others] = await Promise.all(
    [...setups.keys()].map(node => resolveOnMember(ctx, node, replaced.host)),
  )
  if (!address || address === old.address || others.some(other => other !== address)) return undefined
  // Without --with, a machine must have that address itself. Behind NAT, a name leads to one that none has.
  const isNamed = machine.name !== replaced.name
  const found = isNamed ? machine : await identifyMachine(ctx, address, donor).catch(() => undefined)
  if (found?.address !== address || ctx.file.masters.some(member => member.address === address)) return undefined
  const host = isNamed ? machine.host : address
  return { address, ...((old.host !== undefined || host !== address) && { host }) }
}

/**
 * A server accepts the principal of a host only if that was in its list when it started
 * (SaslQuorumServerCallbackHandler.java), and at first only the new server's own list names it.
 */
function assertLoginsAdmitNewHost(donorSetup: ZookeeperSetup | undefined, node: NodeName): void {
  const get = (key: string) => donorSetup?.settings.get(`quorum.auth.${key}`)
  const needsLogin = ['serverRequireSasl', 'learnerRequireSasl'].some(key => isZooFlagOn(get(key)))
  if (needsLogin && get('kerberos.servicePrincipal')?.includes('_HOST'))
    throw refusedError(
      `The members log in to each other with Kerberos, and would not let ${node} in: each accepts only the hosts that its list had at its start.`,
      suggest`add its line to every zoo.cfg and start it yourself, then:  dcosctl node restart --members --reason '…'`,
      'or let it replace a dead member under the same host name',
    )
}

type Role = Pick<ListedServer, 'isObserver' | 'group' | 'weight'>

function chooseRole(serverList: ServerList, { observer = false, group }: MembershipRequest): Role {
  const groupIds = [...new Set(listVoters(serverList).map(voter => voter.group))]
  const chosenGroup = group ?? (groupIds.length === 1 || observer ? groupIds[0] : undefined)
  if (chosenGroup !== undefined && groupIds.includes(chosenGroup))
    return { isObserver: observer, group: chosenGroup, weight: 1 }
  if (groupIds.length === 1) throw usageError('This ensemble has no groups to choose from.', 'leave out --group')
  throw usageError(
    `A voter must be in one of the groups ${formatFullList(groupIds.map(String))}.`,
    suggest`name it:  --group N`,
  )
}

/** A removed server that comes back must not find its id in a list. */
async function listEarlierIds({ file }: ClusterContext): Promise<readonly number[]> {
  const runs = await listRuns(getRunsFolder(process.env, file.cluster.name))
  return runs
    .flatMap(run =>
      'state' in run && getRunbookTraits(run.state.plan).changesMembers ? listTopLevelSteps(run.state.plan) : [],
    )
    .flatMap(({ action }) => ('freedId' in action && typeof action.freedId === 'number' ? action.freedId : []))
}

async function planNewMachines(
  ctx: ClusterContext,
  { donor, list, setups: memberSetups }: EnsembleSurvey,
  newNodes: readonly NodeName[],
  installCommandText: string | undefined,
): Promise<readonly NewMachine[]> {
  if (newNodes.length === 0) return []
  const parsedCommand = installCommandText === undefined ? undefined : parseInstallCommand(ctx.file, installCommandText)
  if (parsedCommand) await readInstallSecrets(ctx.file)
  const donorInstallation = await inspectDonor(ctx, donor)
  const peerHostNames = list.flatMap(({ name, host }) => (memberSetups.has(name) ? host : []))
  return Promise.all(newNodes.map(node => planNewMachine(ctx, node, donorInstallation, peerHostNames, parsedCommand)))
}
