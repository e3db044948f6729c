// Plans `node configure`, and the rollback of such a run. Changes nothing.

import { buildConfigurePlan, type MemberChanges } from '../../../../runbooks/configure-members.ts'
import { copyBackupSteps } from '../../../../runbooks/upgrade.ts'
import { addSigningKeyNoteToPlan } from '../../../backup/create/signature-notes.ts'
import { refusedError, usageError } from '../../../base/errors.ts'
import { formatFullList } from '../../../base/text/format.ts'
import { suggest } from '../../../base/text/suggestion.ts'
import { type ClusterContext, listMasterNames } from '../../../cluster/context/cluster-context.ts'
import { assertSudoIsOn, getEnsembleMember } from '../../../cluster/context/ensemble-kind.ts'
import { listCopyStoreNames } from '../../../cluster/context/stores.ts'
import { refuseForContainers } from '../../../cluster/ensemble/container/refusals.ts'
import type { RunState } from '../../../engine/state.ts'
import { settingValueSchema } from '../../../plan/actions/member.ts'
import { omitFalse } from '../../../plan/builders.ts'
import { type DcosPlan, parsePlan } from '../../../plan/dcos-plan.ts'
import { alsoInReport, changeNote, type Note } from '../../../plan/notes.ts'
import { listSteps, type NodeName } from '../../../plan/types.ts'
import { type NodeSelection, resolveNodeSelection } from '../../nodes/choose-nodes.ts'
import { planEnsembleBackupParts } from '../backup-parts.ts'
import { addChangingMembers, prepareClusterFileEdits } from '../cluster-file.ts'
import { describeEditedSettings } from '../edited-settings.ts'
import { assessNextReleases } from '../next-release/plan-notes.ts'
import { describeRoles, isServing, sortMembersByRole } from '../order.ts'
import { addMemberTimeEstimate, getRepairOptions } from '../plan-restart.ts'
import { describeLeftOutTrials } from '../trial/gates.ts'
import { applyChanges, reverseChange } from './compatibility.ts'
import { assertVersionReadsChanges, listConsequences } from './consequences.ts'
import { planDataMove } from './data-folders.ts'
import { listPlannedWarnings } from './planned-warnings.ts'
import { parseWantedSettings, type WantedSettings, warnOfUnknownKeys } from './request.ts'
import { fetchSettings, listForeignEdits } from './settings-on-disk.ts'

export interface ConfigureFlags extends NodeSelection {
  readonly set?: readonly string[] | undefined
  readonly unset?: readonly string[] | undefined
  readonly reason: string | undefined
  readonly plan?: boolean
}

/** @throws DcosctlError USAGE or REFUSED */
export async function planConfigure(ctx: ClusterContext, flags: ConfigureFlags): Promise<DcosPlan> {
  const wantedSettings = parseWantedSettings(flags.set ?? [], flags.unset ?? [])
  const { reason } = flags
  if (!reason && !flags.plan)
    throw usageError('A change of settings needs a reason, for the journal.', suggest`say why:  --reason '…'`)
  refuseForContainers(ctx.file, 'settings')
  assertSudoIsOn(ctx, 'A change of settings')
  const selectedNodes = await resolveNodeSelection(ctx, flags)
  const memberChanges = await Promise.all(selectedNodes.map(node => compareWithDisk(ctx, node, wantedSettings)))
  const unchangedNodes = memberChanges.flatMap(({ node, changes }) => (changes.length === 0 ? node : []))
  const warnings = omitFalse(
    ...warnOfUnknownKeys(wantedSettings),
    unchangedNodes.length > 0 &&
      `Not restarted, since zoo.cfg has these settings already: ${formatFullList(unchangedNodes)}. An edit by hand still needs \`dcosctl node restart\`.`,
  )
  return planChanges(ctx, memberChanges, {
    notes: [...warnings.map(changeNote).map(alsoInReport), ...(reason ? [`Reason: ${reason}`] : [])],
    wantsBackup: true,
  })
}

async function compareWithDisk(ctx: ClusterContext, node: NodeName, requested: WantedSettings): Promise<MemberChanges> {
  const diskSettings = await fetchSettings(ctx, node)
  const settingChanges = [...requested]
    .map(([settingKey, newValue]) => ({ key: settingKey, from: diskSettings.get(settingKey) ?? null, to: newValue }))
    .filter(({ from, to }) => from !== to)
  const usesTlsPort = Number(diskSettings.get('secureClientPort')) === getEnsembleMember(ctx, node).clientPort
  for (const { key, from } of settingChanges) {
    if (usesTlsPort && key.startsWith('secureClientPort'))
      throw refusedError(
        `dcosctl itself uses the ${key} of ${node}, and this command can't change it in the cluster file.`,
      )
    if (!settingValueSchema.safeParse(from).success)
      throw refusedError(
        `On ${node}, ${key} has characters that a rollback could not write back.`,
        suggest`edit it by hand, then:  dcosctl node restart ${node} --reason '…'`,
      )
  }
  const dataMove = await planDataMove(ctx, node, diskSettings, requested)
  return { node, changes: settingChanges, ...(dataMove && { move: dataMove }) }
}

/** @throws DcosctlError REFUSED */
export async function planSettingsRollback(ctx: ClusterContext, state: RunState): Promise<DcosPlan> {
  const { run: runName, steps, status } = state
  const originalPlan = parsePlan(state.plan)
  if (originalPlan.cluster.id !== ctx.file.cluster.id) throw refusedError(`Run ${runName} belongs to another ensemble.`)
  addChangingMembers(ctx, originalPlan)
  const startedConfigActions = listSteps(originalPlan).flatMap(({ id: stepId, action }) =>
    action.type === 'configure-member' && steps.get(stepId)?.is !== 'not-started' ? action : [],
  )
  const memberNames = listMasterNames(ctx)
  const reversalsPerMember = await Promise.all(
    startedConfigActions
      .filter(({ node }) => memberNames.includes(node))
      .map(async ({ node, changes, move }) => {
        const foreignEditTexts = listForeignEdits(await fetchSettings(ctx, node), changes)
        if (foreignEditTexts.length > 0)
          throw refusedError(
            `The settings of ${node} have changed since run ${runName}: ${formatFullList(foreignEditTexts)}.`,
            suggest`roll back the later run first; see:  dcosctl run list`,
          )
        // Even if somebody has put the old file back, the server may still run with the new values.
        return {
          node,
          changes: changes.map(reverseChange),
          ...(move && { move: { from: move.to, to: move.from } }),
        }
      }),
  )
  const isRunOpen = status.is === 'paused' || status.is === 'running'
  if (reversalsPerMember.length === 0)
    throw refusedError(
      `No member has anything of run ${runName} to roll back.`,
      isRunOpen ? suggest`end that run:  dcosctl run abandon --reason '…'` : suggest`see all runs:  dcosctl run list`,
    )
  const untouchedNodes = memberNames.filter(name => !reversalsPerMember.some(({ node }) => node === name))
  const rollbackPlan = await planChanges(ctx, reversalsPerMember, {
    notes: omitFalse(
      isRunOpen && `Run ${runName} is abandoned first.`,
      !isRunOpen &&
        untouchedNodes.length > 0 &&
        `That run did not change ${formatFullList(untouchedNodes)}, so nor does this one.`,
    ),
    wantsBackup: false,
  })
  return { ...rollbackPlan, title: `Roll back the settings of run ${runName}` }
}

interface ChangeOptions {
  readonly notes: readonly Note[]
  readonly wantsBackup: boolean
}

async function planChanges(
  ctx: ClusterContext,
  memberChanges: readonly MemberChanges[],
  { notes, wantsBackup }: ChangeOptions,
): Promise<DcosPlan> {
  const getNodeChanges = (node: NodeName) => memberChanges.find(nodeChanges => nodeChanges.node === node)?.changes ?? []
  // This also logs in to all members, and so reads their settings.
  const membersWithRoles = await sortMembersByRole(ctx, listMasterNames(ctx))
  const consequenceNotes = listConsequences(
    memberChanges.flatMap(({ changes }) => changes),
    [...(ctx.setupAtLogin ?? [])].map(([node, { settings: settingsAtLogin }]) =>
      applyChanges({ settings: settingsAtLogin, changes: getNodeChanges(node) }),
    ),
  )
  const changedMembers = membersWithRoles.filter(({ node }) => getNodeChanges(node).length > 0)
  for (const member of changedMembers) assertVersionReadsChanges(member, getNodeChanges(member.node))
  const changedNodes = changedMembers.map(({ node }) => node)
  const servingNodes = changedMembers.filter(isServing).map(({ node }) => node)
  // A setting may be what brings a member back, and a backup must not delay that.
  const takesBackup = wantsBackup && changedNodes.length > 0 && membersWithRoles.every(isServing)
  const repairOptions = await getRepairOptions(ctx, changedNodes, memberChanges)
  const plan = buildConfigurePlan(
    changedNodes.flatMap(node => memberChanges.filter(nodeChanges => nodeChanges.node === node)),
    {
      ...repairOptions,
      ...(await assessNextReleases(ctx, changedNodes)),
      allMembers: listMasterNames(ctx),
      backup: takesBackup ? [...(await planEnsembleBackupParts(ctx)), ...copyBackupSteps(listCopyStoreNames(ctx))] : [],
      notes: [
        ...consequenceNotes,
        ...(await listPlannedWarnings(ctx, memberChanges)),
        ...(await describeEditedSettings(ctx, servingNodes)),
        ...notes,
        describeRoles(membersWithRoles),
        ...(await describeLeftOutTrials(ctx, servingNodes)),
      ],
    },
  )
  const planWithEstimates = await addMemberTimeEstimate(await prepareClusterFileEdits(ctx, plan), repairOptions)
  return takesBackup ? addSigningKeyNoteToPlan(ctx, planWithEstimates) : planWithEstimates
}
