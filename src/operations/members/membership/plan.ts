// Plans `node add`, `node remove` and `node replace`. Changes nothing.

import type { NewMachine } from '../../../../runbooks/change-membership.ts'
import { refusedError, usageError } from '../../../base/errors.ts'
import { formatFullList } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { applyMemberEdit } from '../../../cluster/config/edit-members.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { refuseIfSettingsChanged } from '../../../cluster/discovery/changed-settings.ts'
import { listKnownServers } from '../../../cluster/ensemble/identity.ts'
import { getRunsFolder, listRuns } from '../../../engine/runs.ts'
import type { ZooCfgServer } from '../../../formats/zookeeper/zoo-cfg.ts'
import type { DcosPlan } from '../../../plan/dcos-plan.ts'
import type { ListedServer, MemberEdit, ServerList } from '../../../plan/membership-actions.ts'
import { getRunbookTraits } from '../../../plan/runbooks.ts'
import { listVoters } from '../../../plan/server-lines.ts'
import { listTopLevelSteps, type NodeName } from '../../../plan/types.ts'
import { resolveNodeSelection } from '../../nodes/choose-nodes.ts'
import { parseInstallCommand, readInstallSecrets } from '../upgrade-request.ts'
import { inspectDonor } from './install.ts'
import { identifyMachine, planNewMachine, resolveOnMember } from './new-machine.ts'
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
export async function planMembershipChange(
  ctx: ClusterContext,
  request: MembershipRequest,
  userName: string,
): Promise<DcosPlan> {
  if (!request.reason && !request.plan)
    throw usageError('A change of members needs a reason, for the journal.', suggest`say why:  --reason '…'`)
  const { members = [] } = ctx.file
  const names = request.remove.map(name => findMemberName(ctx, name) ?? name)
  const leavers = names.length > 0 ? await resolveNodeSelection(ctx, { names }) : []
  const survey = await surveyEnsemble(ctx, leavers)
  const { setups, list } = survey
  if ([...setups.values()].some(setup => listKnownServers(setup, members).length < setup.servers.length))
    await refuseIfSettingsChanged(ctx)
  const joiners = await findJoiners(
    ctx,
    survey,
    request,
    list.find(({ name }) => name === leavers[0]),
  )
  const joinerNames = joiners.map(({ change }) => change.server.name)
  const removals = leavers.filter(node => !joinerNames.includes(node)).map(node => ({ kind: 'remove', node }) as const)
  const hasReconfig = [...setups.values()].every(
    ({ settings }) => settings.get('reconfigEnabled')?.toLowerCase() === 'true',
  )
  // An edit by hand may wait for a restart, so each server may also run with the list of the cluster file.
  const listsByNode = new Map(
    [...setups].map(([node, { servers }]) => [
      node,
      servers.length > 0 ? [list, nameServerLines(servers, list)] : [list],
    ]),
  )
  const change = {
    title: describeChange(joinerNames, leavers, ctx.file.cluster.name),
    start: { list, listsByNode, canReconfig: hasReconfig && (await mayReconfig(ctx, [survey.donor])) },
    // A dead voter only makes the quorum larger, and a live one helps to the end.
    changes: [
      ...removals.filter(({ node }) => !setups.has(node)),
      ...joiners.map(({ change }) => change),
      ...removals.filter(({ node }) => setups.has(node)),
    ],
    edits: new Map(joiners.flatMap(({ change, edit }) => (edit ? [[change.server.name, edit] as const] : []))),
  }
  const newMachines = await planNewMachines(ctx, survey, [...change.edits.keys()], request['install-command'])
  return planChanges(ctx, survey, { ...change, newMachines }, request, userName)
}

function describeChange(joiners: readonly NodeName[], leavers: readonly NodeName[], cluster: string): string {
  const [added, removed] = [formatFullList(joiners), formatFullList(leavers)]
  if (leavers.length === 0) return `Add ${added} to ${cluster}`
  if (joiners.length === 0) return `Remove ${removed} from ${cluster}`
  return `Replace ${removed} of ${cluster} with ${added === removed ? 'an empty machine' : added}`
}

const findMemberName = ({ file: { members = [] } }: ClusterContext, alias: string): NodeName | undefined =>
  members.find(({ name, address, host, knownAs = [] }) => [name, address, host, ...knownAs].includes(alias))?.name

async function findJoiners(
  ctx: ClusterContext,
  { list, setups, donor }: EnsembleSurvey,
  request: MembershipRequest,
  replaced: ListedServer | undefined,
): Promise<readonly Joiner[]> {
  const donorLine = list.find(({ name }) => name === donor)
  if (request.add.length === 0 || !donorLine) return []
  const { members = [] } = ctx.file
  const { isObserver, group, weight } = replaced ?? chooseRole(list, request)
  const firstId = 1 + Math.max(...list.map(({ id }) => id), ...(await listEarlierIds(ctx)))
  const joiners = new Map<NodeName, Joiner>()
  for (const host of request.add) {
    const { name, address } =
      ctx.nodes.get(findMemberName(ctx, host) ?? '') ?? (await identifyMachine(ctx, host, donor))
    const listed = list.find(server => server.name === name)
    const id = firstId + joiners.size
    if (listed && listed === replaced) {
      if (setups.has(name))
        throw refusedError(
          `${name} serves, so it is no empty machine.`,
          suggest`name the machine that takes its place:  --with HOST`,
          suggest`or give it the data of the others:  dcosctl restore --only zookeeper --node ${name}`,
        )
      ctx.setChangingMember?.(applyMemberEdit(members, name, { donor }))
      joiners.set(name, { change: { kind: 'refill', server: listed, unusedId: id }, edit: { donor } })
    } else if (listed) {
      // An abandoned run may have left it in some lists, as an observer, or with the weight 0.
      const observes = members.some(member => member.name === name && member.observer)
      const server = {
        ...listed,
        isObserver: observes,
        ...((listed.isObserver || (listed.group === 0 && listed.weight === 0)) && !observes && { group, weight }),
      }
      const hasRole = (line: ZooCfgServer) =>
        line.id === server.id && line.isObserver === observes && line.weight === server.weight
      if (setups.has(name) && list.length > 1 && ![...setups.values()].every(({ servers }) => servers.some(hasRole)))
        joiners.set(name, { change: { kind: 'add', server }, edit: undefined })
    } else if (!joiners.has(name)) {
      const edit = { donor, address, ...(host !== address && { host }), id, observer: isObserver }
      ctx.setChangingMember?.(applyMemberEdit(members, name, edit))
      // A server listens where its own name leads, which is 127.0.1.1 on many machines.
      const addresses = await Promise.all([...setups.keys(), name].map(node => resolveOnMember(ctx, node, host)))
      const isNameUsable = host !== address && addresses.every(resolved => resolved === address)
      const server = moveServer({ ...donorLine, name, id, isObserver, group, weight }, isNameUsable ? host : address)
      joiners.set(name, {
        change: { kind: 'add', server },
        edit: { ...edit, ...(isNameUsable && { knownAs: [host] }) },
      })
    }
  }
  if (joiners.size > 0) return [...joiners.values()]
  throw refusedError(
    `The ensemble has ${formatFullList(request.add)} already.`,
    replaced
      ? suggest`only remove the old server:  dcosctl node remove ${replaced.name}`
      : suggest`if an empty machine has its address:  dcosctl node replace ${request.add.slice(0, 1)}`,
  )
}

type Role = Pick<ListedServer, 'isObserver' | 'group' | 'weight'>

function chooseRole(list: ServerList, { observer = false, group }: MembershipRequest): Role {
  const groups = [...new Set(listVoters(list).map(server => server.group))]
  const chosenGroup = group ?? (groups.length === 1 || observer ? groups[0] : undefined)
  if (chosenGroup !== undefined && groups.includes(chosenGroup))
    return { isObserver: observer, group: chosenGroup, weight: 1 }
  if (groups.length === 1) throw usageError('This ensemble has no groups to choose from.', 'leave out --group')
  throw usageError(
    `A voter must be in one of the groups ${formatFullList(groups.map(String))}.`,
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
  { donor, list, setups }: EnsembleSurvey,
  nodes: readonly NodeName[],
  command: string | undefined,
): Promise<readonly NewMachine[]> {
  if (nodes.length === 0) return []
  const install = command === undefined ? undefined : parseInstallCommand(ctx.file, command)
  if (install) await readInstallSecrets(ctx.file)
  const installation = await inspectDonor(ctx, donor)
  const peerHosts = list.flatMap(({ name, host }) => (setups.has(name) ? host : []))
  return Promise.all(nodes.map(node => planNewMachine(ctx, node, installation, peerHosts, install)))
}
