// The commands that change nodes: most of `node`, and `agent forget`.

import { ensureSigningKey } from '../backup/create/signature-notes.ts'
import { assertClusterHasFeature } from '../cluster/config/cluster-kinds.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { whoami } from '../cluster/lock/whoami.ts'
import type { MaintainFlags } from '../operations/maintain/request.ts'
import { type ConfigureFlags, planConfigure } from '../operations/members/configure/plan.ts'
import type { EnsembleUpgradeFlags } from '../operations/members/upgrade-request.ts'
import { type DrainFlags, planNodeActivate, planNodeDrain } from '../operations/nodes/plan-drain.ts'
import { type ForgetAgentFlags, planForgetAgent } from '../operations/nodes/plan-forget.ts'
import type { NodeRestartFlags } from '../operations/nodes/plan-restart.ts'
import { planNodeReinstall, type ReinstallFlags } from '../operations/nodes/reinstall/plan.ts'
import type { DcosPlan } from '../plan/dcos-plan.ts'
import { type PlanCommandFlags, planAndRun, type RunCommand } from '../runs/plan-and-run.ts'
import { getRolloutStrategy } from '../runs/rollout/strategy.ts'

export const runNodeRestart = (
  command: RunCommand,
  flags: PlanCommandFlags & NodeRestartFlags & Pick<EnsembleUpgradeFlags, 'installCommand'>,
) =>
  planAndRun(command, flags, (ctx, options) => {
    if (options.installCommand !== undefined) assertClusterHasFeature(ctx.file, 'member-hosts', '--install-command')
    return getRolloutStrategy(ctx).planRestart(ctx, options)
  })

const ensureKeyForBackup =
  (command: RunCommand) =>
  async (ctx: ClusterContext, { stages }: DcosPlan) => {
    if (stages.some(({ id }) => id === 'backup')) await ensureSigningKey(ctx, command.printNote)
  }

export const runNodeMaintain = (command: RunCommand, flags: PlanCommandFlags & MaintainFlags) =>
  planAndRun(
    command,
    flags,
    (ctx, options) => getRolloutStrategy(ctx).planMaintenance(ctx, options),
    ensureKeyForBackup(command),
  )

export const runNodeConfigure = (command: RunCommand, flags: PlanCommandFlags & ConfigureFlags) =>
  planAndRun(command, flags, (ctx, options) => planConfigure(ctx, options), ensureKeyForBackup(command))

export const runNodeReinstall = (command: RunCommand, node: string, flags: PlanCommandFlags & ReinstallFlags) =>
  planAndRun(command, flags, ctx => planNodeReinstall(ctx, node, flags, whoami().user))

export const runNodeDrain = (command: RunCommand, flags: PlanCommandFlags & DrainFlags) =>
  planAndRun(command, flags, ctx => planNodeDrain(ctx, flags))

export const runNodeActivate = (command: RunCommand, names: readonly string[], flags: PlanCommandFlags) =>
  planAndRun(command, flags, ctx => planNodeActivate(ctx, names))

export const runAgentForget = (command: RunCommand, id: string, flags: PlanCommandFlags & ForgetAgentFlags) =>
  planAndRun(command, flags, (ctx, flags) => planForgetAgent(ctx, id, flags))
