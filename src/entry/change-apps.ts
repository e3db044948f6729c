// `apps apply`, `apps cancel` and `apps rollback`.

import { type AppsApplyFlags, planAppsApply } from '../operations/apps/apply.ts'
import { planCancelDeployment } from '../operations/apps/cancel-deployment.ts'
import { planAppRollback } from '../operations/apps/rollback.ts'
import { type PlanCommandFlags, planAndRun, type RunCommand } from '../runs/plan-and-run.ts'

export const runAppsApply = (command: RunCommand, paths: readonly string[], flags: PlanCommandFlags & AppsApplyFlags) =>
  planAndRun(command, flags, (ctx, options) => planAppsApply(ctx, paths, options))

export const runAppsCancel = (
  command: RunCommand,
  deployment: string,
  flags: PlanCommandFlags & { readonly stop: boolean },
) => planAndRun(command, flags, ctx => planCancelDeployment(ctx, deployment, flags.stop))

export const runAppsRollback = (command: RunCommand, id: string, flags: PlanCommandFlags) =>
  planAndRun(command, flags, ctx => planAppRollback(ctx, id))
