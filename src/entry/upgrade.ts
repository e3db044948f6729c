// `dcosctl upgrade`, for DC/OS and for an ensemble.

import { ensureSigningKey } from '../backup/create/signature-notes.ts'
import { withCluster } from '../cli/open-cluster.ts'
import { assertValidRecipients } from '../cluster/config/age-recipient.ts'
import { assertClusterHasFeature } from '../cluster/config/cluster-kinds.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { refuseWhileRunIsActiveOrPaused } from '../cluster/lock/session.ts'
import { type PlanCommandFlags, type RunCommand, runUpgradeRehearsal, showOrRunPlan } from '../runs/plan-and-run.ts'
import { planOrRefuseOnce } from '../runs/refuse-once.ts'
import { type AnyUpgradeFlags, getRolloutStrategy } from '../runs/rollout/strategy.ts'
import { readSavedPlanForCommand, replanAndCompare } from '../runs/saved-plan.ts'
import { retryAfterReleasingStaleLock } from '../runs/stale-locks.ts'

interface UpgradeCommandOptions extends PlanCommandFlags, AnyUpgradeFlags {
  readonly plan: boolean
  readonly rehearse: boolean
  /** A saved plan, and the names of the flags that were typed beside it. */
  readonly planFile: { readonly path: string; readonly typedFlags: readonly string[] } | undefined
}

export async function runUpgrade(command: RunCommand, { planFile, ...options }: UpgradeCommandOptions) {
  const savedPlan = planFile && (await readSavedPlanForCommand(planFile.path, 'upgrade', planFile.typedFlags))
  return withCluster(options, async ctx => {
    assertOptionsFitCluster(ctx, options)
    assertValidRecipients(ctx.file)
    if (!options.plan) await retryAfterReleasingStaleLock(ctx, () => refuseWhileRunIsActiveOrPaused(ctx))
    if (options.rehearse) return rehearse(command, ctx, options)
    const plan = savedPlan
      ? await replanAndCompare(ctx, savedPlan, options.installCommand)
      : await planOrRefuseOnce(ctx.file.cluster.name, options, attempt =>
          getRolloutStrategy(ctx).planUpgrade(ctx, attempt),
        )
    return showOrRunPlan(command, ctx, plan, options, () => ensureSigningKey(ctx, command.printNote))
  })
}

function assertOptionsFitCluster(
  { file }: ClusterContext,
  { scriptUrl, archive, installCommand }: AnyUpgradeFlags,
): void {
  if (scriptUrl !== undefined) assertClusterHasFeature(file, 'dcos', '--script-url')
  if (archive !== undefined) assertClusterHasFeature(file, 'member-hosts', '--archive')
  if (installCommand !== undefined) assertClusterHasFeature(file, 'member-hosts', '--install-command')
}

async function rehearse(command: RunCommand, ctx: ClusterContext, options: PlanCommandFlags & AnyUpgradeFlags) {
  const plan = await getRolloutStrategy(ctx).planRehearsal(ctx, options)
  if (options.plan) return showOrRunPlan(command, ctx, plan, options)
  const report = await runUpgradeRehearsal(ctx, plan, options)
  if (report.error) command.printResult(report.text)
  return command.report(report)
}
