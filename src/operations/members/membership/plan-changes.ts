// Turns changes of members into a plan, and says what they mean for clients. Changes nothing.

import { buildMembershipPlan, type MembershipOptions } from '../../../../runbooks/change-membership.ts'
import { buildMemberRolloutNotes, outageRisk } from '../../../../runbooks/member-by-member.ts'
import { copyBackupSteps } from '../../../../runbooks/upgrade.ts'
import { addSigningKeyNoteToPlan } from '../../../backup/create/signature-notes.ts'
import { refusedError } from '../../../base/errors.ts'
import { formatCount, formatFullList } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { getGateTimeouts } from '../../../cluster/config/time-limits.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { getEnsembleMember, listMembersWithoutUnit } from '../../../cluster/context/ensemble-kind.ts'
import { listCopyStoreNames } from '../../../cluster/context/stores.ts'
import { canChangeListByRestarts, countsUnlistedFollowers } from '../../../cluster/ensemble/releases.ts'
import { isWildcardAddress } from '../../../formats/zookeeper/zoo-cfg.ts'
import { omitFalse } from '../../../plan/builders.ts'
import type { DcosPlan } from '../../../plan/dcos-plan.ts'
import type { PlanFlags } from '../../../plan/expected-plan.ts'
import { causesOutage, listOutgoingVoters, type Membership } from '../../../plan/facts/membership-moves.ts'
import { listNames } from '../../../plan/facts/server-list.ts'
import { alsoInReport, changeNote, type Note, stopNote, wayBackNote } from '../../../plan/notes.ts'
import { type Risk, riskNote } from '../../../plan/risks.ts'
import { describeListEdits, formatHost, hasGroups, listVoters, type ServerList } from '../../../plan/server-lines.ts'
import type { NodeName } from '../../../plan/types.ts'
import { planEnsembleBackupParts } from '../backup-parts.ts'
import { prepareClusterFileEdits } from '../cluster-file.ts'
import { assertEditsAreSafe, describeEditedSettings } from '../edited-settings.ts'
import { assessNextReleases } from '../next-release/plan-notes.ts'
import { describeRoles } from '../order.ts'
import { addMemberTimeEstimate } from '../plan-restart.ts'
import { describeLeftOutTrials } from '../trial/gates.ts'
import { assertServerIsDead, buildIsDeadCheck, describeClients } from './leaving-server.ts'
import { listKeyPattern } from './list-edits.ts'
import { getListAfter, type MembershipChange, orderMembershipChanges } from './safe-order.ts'
import { readMemberPorts } from './same-ports-gate.ts'
import type { EnsembleSurvey } from './survey.ts'

export interface MembershipFlags extends PlanFlags {
  readonly reason: string | undefined
}

interface Changes extends Pick<MembershipOptions, 'title' | 'editsByNode' | 'newMachines'> {
  readonly initial: Omit<Membership, 'countsUnlisted'>
  readonly changes: readonly MembershipChange[]
}

/** @throws DcosctlError REFUSED */
export async function planChanges(
  ctx: ClusterContext,
  { memberRoles, setups, donor }: EnsembleSurvey,
  { initial, changes, title, editsByNode, newMachines }: Changes,
  flags: MembershipFlags,
): Promise<DcosPlan> {
  const zookeeperVersions = memberRoles.flatMap(({ version }) => version ?? [])
  const hasVersion34 = zookeeperVersions.some(countsUnlistedFollowers)
  // Files that are edited already have that risk, and the restarts end it.
  const isEditedByHand = changes.some(({ kind }) => kind === 'apply')
  const moves = orderMembershipChanges(
    { ...initial, canReconfig: initial.canReconfig && !hasVersion34, countsUnlisted: hasVersion34 && !isEditedByHand },
    changes,
  )
  const restartedNodes = [...setups.keys()].filter(memberName =>
    moves.some(({ kind, nodes }) => kind === 'restart' && nodes.includes(memberName)),
  )
  const unfitVersion = restartedNodes.length > 0 && zookeeperVersions.find(version => !canChangeListByRestarts(version))
  if (unfitVersion)
    throw refusedError(
      `ZooKeeper ${unfitVersion} can't safely get another list by restarts. That takes 3.4.14, 3.5.9, 3.6.2 or later.`,
      suggest`upgrade first; see:  dcosctl upgrade --help`,
    )
  await assertEditsAreSafe(ctx, restartedNodes)

  const finalServerList = changes.reduce(getListAfter, initial.list)
  const leavers = listNames(initial.list).filter(listedName => !listNames(finalServerList).includes(listedName))
  const unreachableNodes = leavers.filter(leaver => !ctx.setupAtLogin?.has(leaver))
  const deadChecks = initial.list.flatMap(server => {
    // Its name may be gone from DNS, while it runs on with the connections that it has.
    const { address = server.host } = ctx.file.masters.find(({ name }) => name === server.name) ?? {}
    if (unreachableNodes.includes(server.name)) return buildIsDeadCheck(donor, server, [server.host, address])
    const hasMoved = (editsByNode.get(server.name)?.address ?? address) !== address
    return hasMoved ? buildIsDeadCheck(donor, server, [address]) : []
  })
  for (const check of deadChecks) await assertServerIsDead(ctx, check)
  const deadLeavingNodes = leavers.filter(leaver => !setups.has(leaver))
  // One that does not serve just now may still have a process, and clients.
  const reachedLeavers = leavers.filter(leaver => !unreachableNodes.includes(leaver))
  const hungLeavers = reachedLeavers.filter(leaver => !setups.has(leaver) && ctx.setupAtLogin?.get(leaver)?.properties)
  const warningsPerLeaver = await Promise.all(reachedLeavers.map(leaver => describeClients(ctx, leaver)))
  const clientWarnings = warningsPerLeaver.flat()
  const risks = omitFalse<Risk>(
    moves.some(causesOutage) && {
      name: outageRisk,
      extent: moves.filter(causesOutage).length,
      description: 'Too few servers run to keep a quorum during each restart. Clients have no service for seconds.',
      ways: deadLeavingNodes.map(
        leaver => suggest`to avoid that, put an empty machine at the old address, and:  dcosctl node replace ${leaver}`,
      ),
    },
    clientWarnings.length > 0 && {
      name: 'connected-clients',
      extent: reachedLeavers.filter((_, index) => warningsPerLeaver[index]?.length),
      description: `${clientWarnings.join(' ')} A client reads its connection string only once, and is lost if that names no server that stays.`,
    },
  )
  const standaloneNode = getEnsembleMember(ctx, donor).id === undefined ? donor : undefined
  const outgoingVoters = moves.filter(({ kind }) => kind === 'restart').flatMap(listOutgoingVoters)
  const copiedNode = newMachines.length > 0 ? donor : undefined
  const rolloutOptions = {
    ...(await assessNextReleases(ctx, [...restartedNodes, ...outgoingVoters], copiedNode)),
    cluster: ctx.file.cluster,
    hooks: ctx.file.hooks,
    timeouts: getGateTimeouts(ctx.file),
    noUnitNodes: listMembersWithoutUnit(ctx, [...setups.keys(), ...hungLeavers]),
  }
  const followUpNotes = [
    ...describeNewList(ctx, initial.list, finalServerList),
    ...[...new Set(leavers.map(node => describeLeaver(ctx, node, unreachableNodes.includes(node))))].map(changeNote),
  ]
  const listEditTexts = describeListEdits(initial.list, finalServerList)
  const restartCount = moves.flatMap(({ kind, nodes }) => (kind === 'restart' ? nodes : [])).length
  const planNotes = omitFalse<Note>(
    ...risks.map(riskNote),
    ...deadLeavingNodes.map(deadLeaver =>
      changeNote(
        `An empty machine at the address of ${deadLeaver} would need no new list: \`dcosctl node replace ${deadLeaver}\`.`,
      ),
    ),
    ...listEditTexts.map(changeNote),
    ...(await describeEditedSettings(ctx, restartedNodes, listKeyPattern)),
    ...followUpNotes.map(alsoInReport),
    ...newMachines.map(
      ({ node: newNode, copy }) =>
        copy.requiredFiles.length > 0 &&
        changeNote(
          `The run waits until ${newNode} has these, which are never copied: ${formatFullList(copy.requiredFiles)}.`,
        ),
    ),
    !isEditedByHand &&
      listEditTexts.length > 0 &&
      changeNote('If Ansible or Puppet writes zoo.cfg, pause it, and make the change there too.'),
    isEditedByHand &&
      leavers.length > 0 &&
      changeNote(`Take ${formatFullList(leavers)} out of Ansible or Puppet too, which would start the server again.`),
    restartedNodes.length === 0
      ? stopNote(
          `No server that stays is restarted.${restartCount === 0 ? ' It takes about a minute, and the time to copy the data.' : ''}`,
        )
      : stopNote(`It makes ${formatCount(restartCount, 'restart')}, one at a time.`),
    ...describeWayBack(changes, isEditedByHand, listVoters(initial.list).length).map(wayBackNote),
    ...buildMemberRolloutNotes(rolloutOptions).slice(restartedNodes.length === 0 || moves.some(causesOutage) ? 1 : 0),
    hasVersion34 &&
      isEditedByHand &&
      'A leader of 3.4 counts followers that its list lacks, so finish this run without delay.',
    flags.reason !== undefined && `Reason: ${flags.reason}`,
    describeRoles(memberRoles),
    ...(await describeLeftOutTrials(ctx, restartedNodes)),
  )
  const stayers = [...setups.keys()].filter(node => !leavers.includes(node))
  const plan = buildMembershipPlan(moves, {
    memberPorts: await readMemberPorts(ctx, stayers),
    ...{ ...rolloutOptions, title, notes: planNotes, donorNode: donor, newMachines, deadChecks, standaloneNode },
    editsByNode: new Map([...editsByNode, ...(standaloneNode ? [[standaloneNode, { id: 1 }] as const] : [])]),
    backupSteps: [...(await planEnsembleBackupParts(ctx)), ...copyBackupSteps(listCopyStoreNames(ctx))],
  })
  const planWithEstimates = await addMemberTimeEstimate(plan, rolloutOptions)
  return addSigningKeyNoteToPlan(ctx, await prepareClusterFileEdits(ctx, planWithEstimates))
}

function describeWayBack(
  changes: readonly MembershipChange[],
  isEditedByHand: boolean,
  oldVoterCount: number,
): readonly string[] {
  const added = changes.flatMap(change => (change.kind === 'add' ? change.server.name : []))
  const removed = changes.flatMap(change => (change.kind === 'remove' ? change.node : []))
  return omitFalse(
    isEditedByHand && 'Put the old lines back, and restart the members again.',
    added.length > 0 && oldVoterCount < 2 && 'dcosctl does not shrink an ensemble to one voter again.',
    added.length > 0 && oldVoterCount > 1 && `\`dcosctl node remove ${added.join(' ')}\`, also after an abandoned run.`,
    removed.length > 0 &&
      `\`dcosctl node add\` takes ${formatFullList(removed)} back as an empty machine, with a new id.`,
    changes.some(({ kind }) => kind === 'refill') && 'No list changes. To undo it, stop the new server.',
  )
}

function describeNewList(ctx: ClusterContext, oldServerList: ServerList, newServerList: ServerList): readonly Note[] {
  const [oldConnectString, newConnectString] = [oldServerList, newServerList].map(oldOrNewList =>
    oldOrNewList
      .map(
        ({ name, host, clientHost = ctx.setupAtLogin?.get(name)?.clientHost ?? host }) =>
          `${formatHost(isWildcardAddress(clientHost) ? host : clientHost)}:${getEnsembleMember(ctx, name).clientPort}`,
      )
      .join(','),
  )
  const voterCount = listVoters(newServerList).length
  return omitFalse(
    oldConnectString !== newConnectString && `Old connection string: ${oldConnectString}`,
    oldConnectString !== newConnectString && `New connection string: ${newConnectString}`,
    voterCount % 2 === 0 &&
      !hasGroups(newServerList) &&
      `Warning: ${voterCount} voters survive no more failures than ${voterCount - 1}.`,
  ).map(changeNote)
}

function describeLeaver(ctx: ClusterContext, node: NodeName, isUnreachable: boolean): string {
  const { dataDir, unit = 'ZooKeeper' } = getEnsembleMember(ctx, node)
  return isUnreachable
    ? `${node} can't be reached. Keep it off: if it comes back, stop and disable ${unit} there at once, and remove ${dataDir}/myid.`
    : `A removed server keeps its data in ${dataDir}. Its myid is renamed, so that it can't start.`
}
