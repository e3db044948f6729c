// Plans `node restart` for an ensemble, and what its upgrades and rollbacks share with that.

import type { MemberChanges } from '../../../runbooks/configure-members.ts'
import { buildMemberRestartPlan, type MemberRolloutOptions, outageRisk } from '../../../runbooks/member-by-member.ts'
import { addSigningKeyNoteToPlan } from '../../backup/create/signature-notes.ts'
import { formatFullList } from '../../base/text/format.ts'
import { getGateTimeouts } from '../../cluster/config/time-limits.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { assertSudoIsOn, getEnsembleMember, listMembersWithoutUnit } from '../../cluster/context/ensemble-kind.ts'
import { listZookeeperVoters } from '../../cluster/context/kind.ts'
import { addTimeEstimates } from '../../cluster/discovery/estimates.ts'
import { provesServiceDown } from '../../cluster/discovery/outage.ts'
import { refuseIfStray } from '../../cluster/discovery/zookeeper/changed-settings.ts'
import { fetchZookeeperState } from '../../cluster/discovery/zookeeper/zookeeper-server.ts'
import { anonymousVolumesRisk, assessLooseData, hasContainers } from '../../cluster/ensemble/container/refusals.ts'
import { formatHex } from '../../formats/zookeeper/damage.ts'
import { omitFalse } from '../../plan/builders.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { containsQuorum, hasQuorumWithout } from '../../plan/facts/quorum.ts'
import { type Note, wayBackNote } from '../../plan/notes.ts'
import type { Risk } from '../../plan/risks.ts'
import type { NodeName } from '../../plan/types.ts'
import { planEnsembleBackupParts } from './backup-parts.ts'
import { assertEditsAreSafe, describeEditedSettings } from './edited-settings.ts'
import { assessNextReleases } from './next-release/plan-notes.ts'
import { describeRoles, isDown, isMemberDown, isServing, sortMembersByRole } from './order.ts'
import { readServerTraits } from './server-traits.ts'
import { describeLeftOutTrials } from './trial/gates.ts'
import { type EnsembleUpgradeFlags, parseInstallCommand, readInstallSecrets } from './upgrade-request.ts'

/**
 * Call it after a login to a member, which shows the weights.
 * @throws DcosctlError REFUSED for an edit of zoo.cfg that would cause an outage
 */
export async function getRolloutOptions(
  ctx: ClusterContext,
  memberNames: readonly NodeName[],
  plannedChanges?: readonly MemberChanges[],
  isRepair = false,
): Promise<MemberRolloutOptions> {
  refuseIfStray(ctx, memberNames)
  await assertEditsAreSafe(ctx, memberNames, plannedChanges)
  const [only, ...others] = listMasterNames(ctx)
  const isAlone = only !== undefined && others.length === 0
  const [answer] = await Promise.allSettled(isAlone ? [fetchZookeeperState(ctx, only)] : [])
  const standaloneState = answer?.status === 'fulfilled' ? answer.value : undefined
  // Its gate stops a lone server without an acceptance only while that is still down.
  const isDownAnyway = isRepair && answer?.status === 'rejected' && provesServiceDown(answer.reason)
  const quorumCriticalNodes = memberNames.filter(node => !hasQuorumWithout(listZookeeperVoters(ctx), node))
  const outageWarning =
    others.length === 0
      ? 'There is only one server: while it is down, its clients have no service.'
      : `Without ${quorumCriticalNodes.join(' or ')} there is no quorum: meanwhile, clients have no service.`
  return {
    cluster: ctx.file.cluster,
    hooks: ctx.file.hooks,
    noUnitNodes: listMembersWithoutUnit(ctx, memberNames),
    // A server that has written nothing reports 0 or -1.
    standaloneZxid: standaloneState && standaloneState.zxid > 0n ? formatHex(standaloneState.zxid) : undefined,
    timeouts: getGateTimeouts(ctx.file),
    risks:
      quorumCriticalNodes.length > 0 && !isDownAnyway
        ? [{ name: outageRisk, extent: quorumCriticalNodes, description: outageWarning, topic: 'stop' }]
        : [],
  }
}

/** Like `getRolloutOptions`, for a restart or rollback: those are also the way out when several members are down. */
export async function getRepairOptions(
  ctx: ClusterContext,
  memberNames: readonly NodeName[],
  plannedChanges?: readonly MemberChanges[],
): Promise<MemberRolloutOptions> {
  const membersWithRoles = await sortMembersByRole(ctx, listMasterNames(ctx))
  const confirmed = await Promise.all(
    membersWithRoles.filter(isDown).map(async ({ node }) => ((await isMemberDown(ctx, node)) ? [node] : [])),
  )
  const downNodes = confirmed.flat()
  const otherNodes = listMasterNames(ctx).filter(node => !downNodes.includes(node))
  return {
    ...(await getRolloutOptions(ctx, memberNames, plannedChanges, true)),
    downState: {
      downNodes,
      // Those that can't be asked don't serve either, unless they are a quorum.
      noMemberServes: !membersWithRoles.some(isServing) && !containsQuorum(listZookeeperVoters(ctx), otherNodes),
    },
  }
}

/**
 * Returns what a plan that runs the operator's command says and risks. With a risk, it must take a backup first.
 * @throws DcosctlError REFUSED if the command could cost a member its data
 */
export async function assessInstallCommand(
  ctx: ClusterContext,
  nodes: readonly NodeName[],
  checkedNodes = nodes,
): Promise<{ readonly notes: readonly Note[]; readonly risks: readonly Risk[] }> {
  const loose = assessLooseData(
    checkedNodes.flatMap(node => {
      const setup = ctx.setupAtLogin?.get(node)
      return setup ? [[getEnsembleMember(ctx, node), setup] as const] : []
    }),
  )
  const risks = loose
    ? [{ name: anonymousVolumesRisk, extent: loose.nodes, description: loose.message, ways: [loose.suggestion] }]
    : []
  const allServerTraits = await Promise.all(nodes.map(node => readServerTraits(ctx, node)))
  const dependentUnits = [...new Set(allServerTraits.flatMap(traits => Object.keys(traits?.dependents ?? {})))]
  const notes = omitFalse<Note>(
    wayBackNote(
      hasContainers(ctx.file)
        ? "The trial has today's image. The one that your command brings was not tried, and dcosctl can't roll it back."
        : "The trial has today's programs. dcosctl can't try or roll back what your command installs.",
    ),
    dependentUnits.length > 0 &&
      `If your command restarts ZooKeeper's unit, as Debian's packages do unless /usr/sbin/policy-rc.d forbids it, then ${formatFullList(dependentUnits)} restarts too, and the run pauses.`,
  )
  return { notes, risks }
}

export const withRisks = (options: MemberRolloutOptions, risks: readonly Risk[] = []): MemberRolloutOptions => ({
  ...options,
  risks: [...(options.risks ?? []), ...risks],
})

/** The time to stop and start a server with a small tree. */
const defaultRestartSeconds = 10

/** Only the restarts take a time worth telling. */
export async function addMemberTimeEstimate(plan: DcosPlan, { timeouts }: MemberRolloutOptions): Promise<DcosPlan> {
  const { estimates = [] } = await addTimeEstimates(plan)
  const defaultTiming = { each: defaultRestartSeconds + timeouts.master.steady }
  return {
    ...plan,
    estimates: estimates.flatMap(each =>
      each.of.startsWith('members') ? [{ ...each, ...(!each.run && defaultTiming) }] : [],
    ),
  }
}

/** @throws DcosctlError REFUSED */
export async function planMemberRestart(
  ctx: ClusterContext,
  memberNames: readonly NodeName[],
  flags: Pick<EnsembleUpgradeFlags, 'installCommand'> & { readonly reason: string },
): Promise<DcosPlan> {
  assertSudoIsOn(ctx, 'A restart')
  const command = flags.installCommand === undefined ? undefined : parseInstallCommand(ctx.file, flags.installCommand)
  if (command) await readInstallSecrets(ctx.file)
  const membersWithRoles = await sortMembersByRole(ctx, memberNames)
  const servingNodes = membersWithRoles.filter(isServing).map(({ node }) => node)
  const repairOptions = await getRepairOptions(ctx, memberNames)
  const { notes = [], risks = [] } = command ? await assessInstallCommand(ctx, servingNodes, memberNames) : {}
  const rolloutOptions = { ...withRisks(repairOptions, risks), ...(await assessNextReleases(ctx, memberNames)) }
  const backup = risks.length > 0 ? await planEnsembleBackupParts(ctx) : []
  const orderedNodes = membersWithRoles.map(({ node }) => node)
  const planNotes = [
    `Reason: ${flags.reason}`,
    ...(await describeEditedSettings(ctx, servingNodes)),
    describeRoles(membersWithRoles),
    ...(await describeLeftOutTrials(ctx, servingNodes)),
    ...notes,
  ]
  const plan = buildMemberRestartPlan(orderedNodes, planNotes, rolloutOptions, command, backup)
  return addMemberTimeEstimate(backup.length > 0 ? await addSigningKeyNoteToPlan(ctx, plan) : plan, rolloutOptions)
}
