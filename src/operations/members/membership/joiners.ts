// Decides how each host of `node add` or `node replace` joins the ensemble: as a new server, or under a listed one's line.

import { isIP } from 'node:net'
import { refusedError, usageError } from '../../../base/errors.ts'
import { formatFullList } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { applyMemberEdit } from '../../../cluster/config/edit-members.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { getEnsembleMember } from '../../../cluster/context/ensemble-kind.ts'
import type { ZookeeperSetup } from '../../../cluster/ensemble/installation.ts'
import { getRunsFolder, listRuns } from '../../../engine/runs.ts'
import { isZooFlagOn, type ZooCfgServer } from '../../../formats/zookeeper/zoo-cfg.ts'
import type { MemberEdit } from '../../../plan/actions/membership.ts'
import { getRunbookTraits } from '../../../plan/runbooks.ts'
import { type ListedServer, listVoters, type ServerList } from '../../../plan/server-lines.ts'
import { listTopLevelSteps, type NodeName } from '../../../plan/types.ts'
import { identifyMachine, type MachineIdentity, resolveOnMember } from './new-machine.ts'
import type { MembershipChange } from './safe-order.ts'
import { type EnsembleSurvey, moveServer } from './survey.ts'

export interface JoinRequest {
  /** The hosts that join. In a replacement, the one that takes the old member's place, which may be that member itself. */
  readonly add: readonly string[]
  readonly observer?: boolean
  readonly group?: number | undefined
}

export interface Joiner {
  readonly change: Extract<MembershipChange, { server: ListedServer }>
  /** Undefined if the member has its data and its entry in the cluster file already, from an abandoned run. */
  readonly edit: MemberEdit | undefined
}

/** The new place of a member that keeps its line in the lists. */
interface MoveOfName {
  readonly address: string
  readonly host?: string
}

type Members = NonNullable<ClusterContext['file']['members']>

/** The facts that are the same for all hosts of a request. */
interface JoinFacts {
  readonly survey: EnsembleSurvey
  /** The cluster file's members before any host has joined. */
  readonly members: Members
  readonly donorServer: ListedServer
  readonly role: Role
}

export const findMemberName = ({ file: { members = [] } }: ClusterContext, nameOrHost: string): NodeName | undefined =>
  members.find(({ name, address, host, knownAs = [] }) => [name, address, host, ...knownAs].includes(nameOrHost))?.name

/** @throws DcosctlError USAGE; REFUSED if a host can't join, or if all are members already */
export async function findJoiners(
  ctx: ClusterContext,
  survey: EnsembleSurvey,
  request: JoinRequest,
  replacedServer: ListedServer | undefined,
): Promise<readonly Joiner[]> {
  const { list, donor } = survey
  const donorServer = list.find(({ name }) => name === donor)
  if (request.add.length === 0 || !donorServer) return []

  const { members = [] } = ctx.file
  const facts: JoinFacts = { survey, members, donorServer, role: replacedServer ?? chooseRole(list, request) }
  const firstFreeId = 1 + Math.max(...list.map(({ id }) => id), ...(await listEarlierIds(ctx)))

  const joinerByName = new Map<NodeName, Joiner>()
  for (const host of request.add) {
    const machine = ctx.nodes.get(findMemberName(ctx, host) ?? '') ?? (await identifyMachine(ctx, host, donor))
    const move = replacedServer && (await findMoveOfName(ctx, survey, replacedServer, { ...machine, host }))
    const { name, address } = move ? { ...move, name: replacedServer.name } : machine
    const listed = list.find(candidate => candidate.name === name)
    const id = firstFreeId + joinerByName.size

    if (!listed) {
      if (!joinerByName.has(name)) joinerByName.set(name, await planNewServer(ctx, facts, { name, address, host, id }))
      continue
    }
    assertServesOrIsInAllLists(survey, listed)
    const joiner =
      listed === replacedServer ? planRefill(ctx, facts, listed, id, move) : findUnfinishedJoin(facts, listed)
    if (joiner) joinerByName.set(name, joiner)
  }

  if (joinerByName.size > 0) return [...joinerByName.values()]
  throw refusedError(
    `The ensemble has ${formatFullList(request.add)} already.`,
    replacedServer
      ? suggest`only remove the old server:  dcosctl node remove ${replacedServer.name}`
      : suggest`if an empty machine has its address:  dcosctl node replace ${request.add.slice(0, 1)}`,
  )
}

/** For a server that is both down and missing from a list, neither a new list nor an empty machine is enough alone. */
function assertServesOrIsInAllLists({ setups }: EnsembleSurvey, { name, id }: ListedServer): void {
  if (setups.has(name)) return
  if (setups.values().every(({ servers }) => servers.some(line => line.id === id))) return
  throw refusedError(
    `${name} does not serve, and an unfinished run has left it out of some lists.`,
    'start its ZooKeeper, and repeat the command of that run',
    suggest`or take it out, and add it again afterwards:  dcosctl node remove ${name}`,
  )
}

/** An empty machine takes over the line of the server that it replaces. */
function planRefill(
  ctx: ClusterContext,
  { survey: { setups, donor }, members }: JoinFacts,
  server: ListedServer,
  unusedServerId: number,
  move: MoveOfName | undefined,
): Joiner {
  const { name } = server
  if (setups.has(name))
    throw refusedError(
      `${name} serves, so it is no empty machine.`,
      suggest`name the machine that takes its place:  --with HOST`,
      suggest`or give it the data of the others:  dcosctl restore --only zookeeper --node ${name}`,
    )

  const edit = { donor, ...move }
  ctx.setChangingMember?.(applyMemberEdit(members, name, edit))
  return { change: { kind: 'refill', server, unusedServerId }, edit }
}

/**
 * An abandoned run may have left a server in only some lists, as an observer, or with the weight 0. Returns the change
 * that completes its joining, or undefined if there is nothing to complete.
 */
function findUnfinishedJoin(
  { survey: { setups, list }, members, role }: JoinFacts,
  listed: ListedServer,
): Joiner | undefined {
  if (!setups.has(listed.name) || list.length <= 1) return undefined

  const shouldObserve = members.some(member => member.name === listed.name && member.observer)
  const lacksVote = listed.isObserver || (listed.group === 0 && listed.weight === 0)
  const { group, weight } = lacksVote && !shouldObserve ? role : listed
  const server = { ...listed, isObserver: shouldObserve, group, weight }

  const isSameRole = (serverLine: ZooCfgServer) =>
    serverLine.id === server.id && serverLine.isObserver === shouldObserve && serverLine.weight === server.weight
  if (setups.values().every(({ servers }) => servers.some(isSameRole))) return undefined
  return { change: { kind: 'add', server }, edit: undefined }
}

/** A machine that no list has gets a new id, and a line like the donor's. */
async function planNewServer(
  ctx: ClusterContext,
  { survey: { setups, donor }, members, donorServer, role: { isObserver, group, weight } }: JoinFacts,
  {
    name,
    address,
    host,
    id,
  }: { readonly name: NodeName; readonly address: string; readonly host: string; readonly id: number },
): Promise<Joiner> {
  assertLoginsAdmitNewHost(setups.get(donor), name)
  const isHostName = host !== address
  const place = isHostName ? { address, host } : { address }
  const edit = { donor, ...place, id, observer: isObserver }
  ctx.setChangingMember?.(applyMemberEdit(members, name, edit))

  // A server listens where its own name leads, which is 127.0.1.1 on many machines. So its line has the name only if
  // that leads to its address everywhere.
  const resolvedIps = await Promise.all([...setups.keys(), name].map(asker => resolveOnMember(ctx, asker, host)))
  const resolvesRight = isHostName && resolvedIps.every(resolvedAddress => resolvedAddress === address)
  const server = moveServer({ ...donorServer, name, id, isObserver, group, weight }, resolvesRight ? host : address)
  return { change: { kind: 'add', server }, edit: resolvesRight ? { ...edit, knownAs: [host] } : edit }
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
): Promise<MoveOfName | undefined> {
  if (isIP(replaced.host) || setups.has(replaced.name)) return undefined

  const old = getEnsembleMember(ctx, replaced.name)
  const [address, ...others] = await Promise.all(
    [...setups.keys()].map(node => resolveOnMember(ctx, node, replaced.host)),
  )
  if (!address || address === old.address || others.some(other => other !== address)) return undefined

  // Without --with, a machine must have that address itself. Behind NAT, a name leads to one that none has.
  const isNamed = machine.name !== replaced.name
  const found = isNamed ? machine : await identifyMachine(ctx, address, donor).catch(() => undefined)
  if (found?.address !== address) return undefined
  if (ctx.file.masters.some(member => member.address === address)) return undefined

  const host = isNamed ? machine.host : address
  return old.host === undefined && host === address ? { address } : { address, host }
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

function chooseRole(serverList: ServerList, { observer = false, group }: JoinRequest): Role {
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

/** Returns the ids that earlier runs have freed. A removed server that comes back must not find its id in a list. */
async function listEarlierIds({ file }: ClusterContext): Promise<readonly number[]> {
  const runs = await listRuns(getRunsFolder(process.env, file.cluster.name))
  return runs
    .flatMap(run =>
      'state' in run && getRunbookTraits(run.state.plan).changesMembers ? listTopLevelSteps(run.state.plan) : [],
    )
    .flatMap(({ action }) => ('freedId' in action && typeof action.freedId === 'number' ? action.freedId : []))
}
