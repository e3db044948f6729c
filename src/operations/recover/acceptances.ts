// The risks that an operator accepts by name before a recovery.

import { emptyMachineAcceptFlagValue } from '../../../runbooks/reinstall.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { taskLossRisk } from '../../plan/facts/tasks.ts'
import { endNewerTasksRisk } from '../../plan/risks.ts'
import { type Acceptance, isAccepted } from '../../plan/types.ts'
import { applicationRiskNames } from '../restore/applications/index.ts'
import { noWayBackRisk } from '../restore/way-back.ts'

/** Use the backup, although masters have newer data. */
export const loseNewerDataRisk = 'lose-newer-data'
/** Do without surviving copies that can't be used, although they may be the newest. */
export const loseDamagedDataRisk = 'lose-damaged-data'
/** Load the backup's users, although masters have an IAM database that can't be read. */
export const loseNewerUsersRisk = 'lose-newer-users'
/** Do without the damaged objects of the backup. */
export const damagedBackupRisk = 'damaged-backup'
/** Go on, although the machines at the masters' former addresses may only be switched off. */
export const oldMastersGoneRisk = 'old-masters-gone'
/** Change `master_list`, which DC/OS' vendor does not support. */
export const newMasterListRisk = 'new-master-list'

const clusterIdPrefix = 'cluster-id:'
/** Take over masters that have this other cluster id. */
export const getClusterIdRisk = (clusterId: string): string => clusterIdPrefix + clusterId

export const recoveryRisks: readonly string[] = [
  emptyMachineAcceptFlagValue,
  loseNewerDataRisk,
  loseDamagedDataRisk,
  loseNewerUsersRisk,
  damagedBackupRisk,
  endNewerTasksRisk,
  oldMastersGoneRisk,
  newMasterListRisk,
  taskLossRisk,
  noWayBackRisk,
  ...applicationRiskNames,
]

export const isRecoveryRisk = (riskName: string): boolean =>
  recoveryRisks.includes(riskName) || riskName.startsWith(clusterIdPrefix)

/** Lets dcosctl log in to the empty masters and other cluster ids that the operator has accepted. */
export function allowAcceptedMachines(ctx: ClusterContext, acceptances: readonly Acceptance[]): void {
  if (isAccepted(acceptances, emptyMachineAcceptFlagValue))
    for (const masterName of listMasterNames(ctx)) ctx.mayBeEmpty?.add(masterName)
  for (const { what: riskName } of acceptances)
    if (riskName.startsWith(clusterIdPrefix)) ctx.temporaryClusterIds?.add(riskName.slice(clusterIdPrefix.length))
}
