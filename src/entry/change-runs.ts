// The commands that decide about a paused run: `run resume`, `adopt`, `abandon`, `hold`, `release` and `resolve`.

import { suggest } from '../base/text/suggestion.ts'
import type { BaseCommand } from '../cli/base-command.ts'
import type { ConfigFlag } from '../cluster/context/open-store.ts'
import { releaseLockOfLostRun } from '../cluster/lock/acquire.ts'
import { withCluster } from '../cluster/open.ts'
import { createHoldNodeEvent, createReleaseNodeHoldEvent, type StepResolution } from '../engine/operator-decisions.ts'
import { confirmByTypingName } from '../runs/confirm.ts'
import type { RunDisplayFlags } from '../runs/drive.ts'
import { loadRun, loadRunFromFlags, requireLostRunName } from '../runs/find-run.ts'
import { type RunCommand, reportRun } from '../runs/plan-and-run.ts'
import {
  createGateOverrideByCurrentUser,
  createValidatedResolveStepEvent,
  journalOperatorDecision,
} from '../runs/record-decision.ts'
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

interface DecisionFlags extends ConfigFlag {
  readonly reason: string
}

export const runAbandon = (
  command: RunCommand,
  run: string | undefined,
  flags: DecisionFlags & { readonly lost: boolean },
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

export async function runHold(command: BaseCommand, run: string | undefined, node: string, flags: DecisionFlags) {
  const localRun = await loadRunFromFlags(flags, run)
  const holdEvent = await journalOperatorDecision(localRun, (runState, operator) =>
    createHoldNodeEvent(runState, node, operator, flags.reason),
  )
  command.printResult(
    [
      suggest`${node} is on hold. Continue with the other nodes:  dcosctl run resume`,
      suggest`When it is ready:  dcosctl run release ${node}`,
    ].join('\n'),
  )
  return { run: localRun.run, ...holdEvent }
}

export async function runRelease(command: BaseCommand, run: string | undefined, node: string, flags: ConfigFlag) {
  const localRun = await loadRunFromFlags(flags, run)
  const releaseEvent = await journalOperatorDecision(localRun, (runState, operator) =>
    createReleaseNodeHoldEvent(runState, node, operator),
  )
  command.printResult(suggest`${node} is no longer on hold. Continue with:  dcosctl run resume`)
  return { run: localRun.run, ...releaseEvent }
}

export async function runResolve(
  command: BaseCommand,
  run: string | undefined,
  part: string,
  flags: DecisionFlags & { readonly as: StepResolution },
) {
  const localRun = await loadRunFromFlags(flags, run)
  const resolveEvent = await journalOperatorDecision(localRun, (runState, operator) =>
    createValidatedResolveStepEvent(runState, part, flags.as, operator, flags.reason),
  )
  const outcomeText = { done: 'is done', 'not-done': 'is not done', repair: 'will be repaired' }[flags.as]
  command.printResult(suggest`Recorded: ${part} ${outcomeText}. Continue with:  dcosctl run resume`)
  return { run: localRun.run, ...resolveEvent }
}
