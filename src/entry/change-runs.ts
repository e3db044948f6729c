// The commands that continue or end a paused run: `run resume`, `adopt` and `abandon`.

import type { ConfigFlag } from '../cli/load-config.ts'
import { withCluster } from '../cli/open-cluster.ts'
import { releaseLockOfLostRun } from '../cluster/lock/acquire.ts'
import { confirmByTypingName } from '../runs/confirm.ts'
import type { RunDisplayFlags } from '../runs/drive.ts'
import { loadRun, requireLostRunName } from '../runs/find-run.ts'
import { type RunCommand, reportRun } from '../runs/plan-and-run.ts'
import { createGateOverrideByCurrentUser } from '../runs/record-decision.ts'
import { offerRepairAndResume } from '../runs/repair-if-agreed.ts'
import { formatLostRunLockReleased } from '../runs/reports/format-run.ts'
import { findStepsOfLostRun } from '../runs/reports/loose-ends.ts'
import { abandonRun, adoptRun, pickRunToContinue, resumeRun } from '../runs/resume.ts'

export const runResume = (
  command: RunCommand,
  run: string | undefined,
  flags: ConfigFlag &
    RunDisplayFlags & { readonly override?: readonly string[] | undefined; readonly reason?: string | undefined },
) =>
  withCluster(flags, async ctx => {
    const localRun = await loadRun(ctx.file.cluster.name, await pickRunToContinue(ctx, run))
    const { override: names = [], reason = '' } = flags
    const events = names.map(name => createGateOverrideByCurrentUser(localRun.state, name, reason))
    return reportRun(
      command,
      ctx,
      await offerRepairAndResume(ctx, await resumeRun(ctx, localRun, events, flags), flags),
    )
  })

export const runAdopt = (
  command: RunCommand,
  run: string,
  flags: ConfigFlag & RunDisplayFlags & { readonly confirm?: string | undefined },
) =>
  withCluster(flags, async ctx => {
    const { name: clusterName } = ctx.file.cluster
    const localRun = await loadRun(clusterName, run)
    await confirmByTypingName(clusterName, `Adopting run ${run}`, flags.confirm)
    return reportRun(command, ctx, await adoptRun(ctx, localRun, flags))
  })

export const runAbandon = (
  command: RunCommand,
  run: string | undefined,
  flags: ConfigFlag & { readonly reason: string; readonly lost: boolean },
) =>
  withCluster(flags, async ctx => {
    if (!flags.lost) {
      const result = await abandonRun(ctx, await pickRunToContinue(ctx, run), flags.reason)
      const { stoppedNodes = [] } = result
      return { ...(await reportRun(command, ctx, result)), ...(stoppedNodes.length > 0 && { stoppedNodes }) }
    }
    const lostRunName = requireLostRunName(run)
    await releaseLockOfLostRun(ctx, lostRunName)
    const runningSteps = await findStepsOfLostRun(ctx)
    command.printResult(formatLostRunLockReleased(lostRunName, runningSteps))
    return { run: lostRunName, status: 'released' as const, reason: flags.reason, running: runningSteps }
  })
