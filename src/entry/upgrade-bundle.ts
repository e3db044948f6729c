// `upgrade prepare` and `upgrade finish`.

import { suggest } from '../base/text/suggestion.ts'
import { withCluster } from '../cli/open-cluster.ts'
import { listPreparedBundles } from '../operations/upgrade/bundle/bootstrap-host.ts'
import { planUpgradeFinish } from '../operations/upgrade/bundle/plan-finish.ts'
import { planUpgradePrepare, type UpgradePrepareFlags } from '../operations/upgrade/bundle/plan-prepare.ts'
import { type PlanCommandFlags, planAndRun, type RunCommand, showOrRunPlan } from '../runs/plan-and-run.ts'
import { planOrRefuseOnce } from '../runs/refuse-once.ts'

export const runUpgradePrepare = (command: RunCommand, flags: PlanCommandFlags & UpgradePrepareFlags) =>
  withCluster(flags, async ctx => {
    const plan = await planOrRefuseOnce(ctx.file.cluster.name, flags, flags => planUpgradePrepare(ctx, flags))
    const planOrRunResult = await showOrRunPlan(command, ctx, plan, flags)
    if (!('run' in planOrRunResult)) return planOrRunResult
    const preparedBundles = planOrRunResult.status === 'finished' ? await listPreparedBundles(ctx) : []
    const upgradeScriptUrl = preparedBundles.find(({ name }) => name === planOrRunResult.run)?.url ?? null
    // The script of the cluster file would win, if it is for the same version.
    const choice = ctx.file.upgrade.scriptUrl ? ['--script-url', upgradeScriptUrl ?? ''] : ['--to', flags.to]
    if (upgradeScriptUrl) command.printResult(suggest`Next:  dcosctl upgrade --plan ${choice}`)
    return { ...planOrRunResult, scriptUrl: upgradeScriptUrl }
  })

export const runUpgradeFinish = (command: RunCommand, flags: PlanCommandFlags) =>
  planAndRun(command, flags, planUpgradeFinish)
