// Plans `node add`, `node remove` and `node replace`. Changes nothing.

import type { NewMachine } from '../../../../runbooks/change-membership.ts'
import { usageError } from '../../../base/errors.ts'
import { formatFullList } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { refuseIfSettingsChanged } from '../../../cluster/discovery/zookeeper/changed-settings.ts'
import { listKnownServers, listServersWithOtherRole } from '../../../cluster/ensemble/identity.ts'
import type { ZookeeperSetup } from '../../../cluster/ensemble/installation.ts'
import { isZooFlagOn } from '../../../formats/zookeeper/zoo-cfg.ts'
import type { MemberEdit } from '../../../plan/actions/membership.ts'
import type { DcosPlan } from '../../../plan/dcos-plan.ts'
import type { ServerList } from '../../../plan/server-lines.ts'
import type { NodeName } from '../../../plan/types.ts'
import { resolveNodeSelection } from '../../nodes/choose-nodes.ts'
import { parseInstallCommand, readInstallSecrets } from '../upgrade-request.ts'
import { inspectDonor } from './install.ts'
import { findJoiners, findMemberName, type Joiner, type JoinRequest } from './joiners.ts'
import { planNewMachine } from './new-machine.ts'
import { type MembershipFlags, planChanges } from './plan-changes.ts'
import { mayReconfig } from './reconfig.ts'
import type { MembershipChange } from './safe-order.ts'
import { type EnsembleSurvey, nameServerLines, surveyEnsemble } from './survey.ts'

export interface MembershipRequest extends MembershipFlags, JoinRequest {
  readonly remove: readonly string[]
  readonly 'install-command'?: string | undefined
}

/** @throws DcosctlError USAGE or REFUSED */
export async function planMembershipChange(ctx: ClusterContext, request: MembershipRequest): Promise<DcosPlan> {
  if (!request.reason && !request.plan)
    throw usageError('A change of members needs a reason, for the journal.', suggest`say why:  --reason '…'`)

  const namesToRemove = request.remove.map(memberAlias => findMemberName(ctx, memberAlias) ?? memberAlias)
  const leavers = namesToRemove.length > 0 ? await resolveNodeSelection(ctx, { names: namesToRemove }) : []
  const survey = await surveyEnsemble(ctx, leavers)
  const { list } = survey
  const setups = [...survey.setups.values()]
  if (setups.some(setup => isEditedByHand(ctx, setup))) await refuseIfSettingsChanged(ctx)

  const replacedServer = list.find(({ name }) => name === leavers[0])
  const joiners = await findJoiners(ctx, survey, request, replacedServer)
  const joinerNames = joiners.map(({ change }) => change.server.name)
  const editsByNode = new Map<NodeName, MemberEdit>()
  for (const { change, edit } of joiners) if (edit) editsByNode.set(change.server.name, edit)

  const listsByNode = listPossibleLists(survey)
  const isReconfigEnabled = setups.every(({ settings }) => isZooFlagOn(settings.get('reconfigEnabled')))
  const canReconfig = isReconfigEnabled && (await mayReconfig(ctx, [survey.donor]))
  const newMachines = await planNewMachines(ctx, survey, [...editsByNode.keys()], request['install-command'])

  const listChange = {
    title: describeChange(joinerNames, leavers, ctx.file.cluster.name),
    initial: { list, listsByNode, canReconfig },
    changes: orderChanges(
      survey,
      joiners,
      leavers.filter(node => !joinerNames.includes(node)),
    ),
    editsByNode,
    newMachines,
  }
  return planChanges(ctx, survey, listChange, request)
}

/** Two differences are no edit, since an abandoned run leaves them: a missing member, and a server's own role. */
function isEditedByHand({ file: { members = [] } }: ClusterContext, setup: ZookeeperSetup): boolean {
  const hasUnknownServer = listKnownServers(setup, members).length < setup.servers.length
  if (hasUnknownServer) return true
  return listServersWithOtherRole(setup.servers, members).some(({ id }) => id !== setup.myid)
}

/** An edit by hand may wait for a restart, so each server may run with its own list or with the cluster file's. */
function listPossibleLists({ setups, list }: EnsembleSurvey): ReadonlyMap<NodeName, readonly ServerList[]> {
  return new Map(
    [...setups].map(([memberName, { servers }]) => [
      memberName,
      servers.length > 0 ? [list, nameServerLines(servers, list)] : [list],
    ]),
  )
}

/** A dead voter only makes the quorum larger, so it leaves first. A live one helps to the end, so it leaves last. */
function orderChanges(
  { setups }: EnsembleSurvey,
  joiners: readonly Joiner[],
  leavers: readonly NodeName[],
): readonly MembershipChange[] {
  const removals = leavers.map(node => ({ kind: 'remove', node }) as const)
  return [
    ...removals.filter(({ node }) => !setups.has(node)),
    ...joiners.map(({ change }) => change),
    ...removals.filter(({ node }) => setups.has(node)),
  ]
}

function describeChange(joinerNames: readonly NodeName[], leaverNames: readonly NodeName[], cluster: string): string {
  const [joinersText, leaversText] = [formatFullList(joinerNames), formatFullList(leaverNames)]
  if (leaverNames.length === 0) return `Add ${joinersText} to ${cluster}`
  if (joinerNames.length === 0) return `Remove ${leaversText} from ${cluster}`
  return `Replace ${leaversText} of ${cluster} with ${joinersText === leaversText ? 'an empty machine' : joinersText}`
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
  const peerHostNames = list.filter(({ name }) => memberSetups.has(name)).map(({ host }) => host)
  return Promise.all(newNodes.map(node => planNewMachine(ctx, node, donorInstallation, peerHostNames, parsedCommand)))
}
