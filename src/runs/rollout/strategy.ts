// Restarts, upgrades and maintenance, for each kind of cluster.

import { assertClusterHasFeature } from '../../cluster/config/cluster-kinds.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import type { NextLaneChoice } from '../../engine/ports.ts'
import { planDcosMaintenance } from '../../operations/maintain/plan-dcos.ts'
import { planMemberMaintenance } from '../../operations/maintain/plan-members.ts'
import type { MaintainFlags } from '../../operations/maintain/request.ts'
import { planEditedList } from '../../operations/members/membership/plan-edited-list.ts'
import { chooseNextMember } from '../../operations/members/order.ts'
import { planMemberRestart } from '../../operations/members/plan-restart.ts'
import { planEnsembleRehearsal, planEnsembleUpgrade } from '../../operations/members/plan-upgrade.ts'
import type { EnsembleUpgradeFlags } from '../../operations/members/upgrade-request.ts'
import { resolveNodeSelection } from '../../operations/nodes/choose-nodes.ts'
import { getRestartReason, type NodeRestartFlags, planNodeRestart } from '../../operations/nodes/plan-restart.ts'
import { planUpgrade, planUpgradeRehearsal, type UpgradeFlags } from '../../operations/upgrade/plan.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { selectByClusterKind } from '../../plan/facts/cluster-kind.ts'
import type { NodeName } from '../../plan/types.ts'
import { chooseMasterByRank } from './choose-master.ts'

export type AnyUpgradeFlags = UpgradeFlags & EnsembleUpgradeFlags

interface RolloutStrategy {
  planRestart(
    ctx: ClusterContext,
    flags: NodeRestartFlags & Pick<EnsembleUpgradeFlags, 'installCommand'>,
  ): Promise<DcosPlan>
  planUpgrade(ctx: ClusterContext, flags: AnyUpgradeFlags): Promise<DcosPlan>
  planMaintenance(ctx: ClusterContext, flags: MaintainFlags): Promise<DcosPlan>
  planRehearsal(ctx: ClusterContext, flags: AnyUpgradeFlags): Promise<DcosPlan>
  /** Chooses among the nodes that run ZooKeeper. */
  chooseByRank(waitingNodes: readonly NodeName[], ctx: ClusterContext): Promise<NextLaneChoice>
}

const dcos: RolloutStrategy = {
  planRestart: planNodeRestart,
  planUpgrade: planUpgrade,
  planMaintenance: planDcosMaintenance,
  planRehearsal: planUpgradeRehearsal,
  chooseByRank: chooseMasterByRank,
}

const ensemble: RolloutStrategy = {
  async planRestart(ctx, flags) {
    if (flags.service) assertClusterHasFeature(ctx.file, 'dcos', '--service')
    const reason = getRestartReason(flags)
    const listPlan = flags.masters && !flags.installCommand && (await planEditedList(ctx, { ...flags, reason }))
    return listPlan || planMemberRestart(ctx, await resolveNodeSelection(ctx, flags), { ...flags, reason })
  },
  planUpgrade: planEnsembleUpgrade,
  planMaintenance: planMemberMaintenance,
  planRehearsal: planEnsembleRehearsal,
  chooseByRank: chooseNextMember,
}

/** With a connection string, the commands have refused already: they need a shell. */
export const getRolloutStrategy = ({ file }: ClusterContext): RolloutStrategy =>
  selectByClusterKind(file, { dcos, zookeeper: ensemble, 'connection-string': ensemble })
