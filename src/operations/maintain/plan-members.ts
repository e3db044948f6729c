// Plans `node maintain` for the members of an ensemble. Changes nothing.

import { buildMemberMaintenancePlan } from '../../../runbooks/maintain-members.ts'
import { copyBackupSteps } from '../../../runbooks/upgrade.ts'
import { addSigningKeyNoteToPlan } from '../../backup/create/signature-notes.ts'
import { assertClusterHasFeature } from '../../cluster/config/cluster-kinds.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { assertSudoIsOn } from '../../cluster/context/ensemble-kind.ts'
import { listCopyStoreNames } from '../../cluster/context/stores.ts'
import { addTimeEstimates } from '../../cluster/discovery/estimates.ts'
import { describePlainMesos } from '../../cluster/discovery/mesos/plain-mesos.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { planEnsembleBackupParts } from '../members/backup-parts.ts'
import { assessNextReleases } from '../members/next-release/plan-notes.ts'
import { describeRoles, sortMembersByRole } from '../members/order.ts'
import { assessInstallCommand, getRolloutOptions, withRisks } from '../members/plan-restart.ts'
import { describeLeftOutTrials } from '../members/trial/gates.ts'
import { findKafkaRoots } from './kafka-gate.ts'
import { checkMaintenanceRequest, type MaintainFlags } from './request.ts'

/** @throws DcosctlError USAGE or REFUSED */
export async function planMemberMaintenance(ctx: ClusterContext, flags: MaintainFlags): Promise<DcosPlan> {
  assertSudoIsOn(ctx, 'A maintenance')
  if (flags.keepsTasks) assertClusterHasFeature(ctx.file, 'mesos', '--keep-tasks')
  const { work, factsByNode } = await checkMaintenanceRequest(ctx, flags)
  const sortedMembers = await sortMembersByRole(ctx, [...factsByNode.keys()])
  const memberNames = sortedMembers.map(({ node }) => node)
  const kafkaBrokerHosts = memberNames.filter(node => factsByNode.get(node)?.hasKafkaBroker)
  const hasDueMembers = memberNames.length > 0
  const rolloutOptions = await getRolloutOptions(ctx, memberNames)
  const command = work.command && (await assessInstallCommand(ctx, memberNames))
  const plan = buildMemberMaintenancePlan(work, {
    ...withRisks(rolloutOptions, command ? command.risks : []),
    ...(await assessNextReleases(ctx, memberNames)),
    members: memberNames,
    versionByNode: new Map(sortedMembers.map(({ node, version }) => [node, version])),
    allMembers: listMasterNames(ctx),
    brokerHosts: kafkaBrokerHosts,
    kafkaRoots: kafkaBrokerHosts.length > 0 ? await findKafkaRoots(ctx) : [],
    backup: hasDueMembers ? [...(await planEnsembleBackupParts(ctx)), ...copyBackupSteps(listCopyStoreNames(ctx))] : [],
    notes: [
      ...(hasDueMembers ? [describeRoles(sortedMembers)] : []),
      ...describePlainMesos(ctx.setupAtLogin),
      ...(await describeLeftOutTrials(ctx, memberNames)),
      ...(command?.notes ?? []),
    ],
  })
  return addTimeEstimates(await addSigningKeyNoteToPlan(ctx, plan))
}
