// Offers to repair a node on which an upgrade was cut off, and then continues the run.
import { canPromptUser, promptUser } from '../cli/prompt-user.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { formatUserAtHost } from '../cluster/lock/whoami.ts'
import { findStep } from '../engine/plan-parts.ts'
import type { RunDisplayFlags } from './drive.ts'
import { loadRun } from './find-run.ts'
import { notifyOfRun } from './notify/run-notice.ts'
import { createValidatedResolveStepEvent } from './record-decision.ts'
import { buildRunReport } from './reports/format-run.ts'
import type { RunResultWithDetails } from './reports/loose-ends.ts'
import { resumeRun } from './resume.ts'

/**
 * Offers to repair a node whose upgrade was cut off, then resumes the run. Without a terminal to ask on, the run stays
 * paused, and its report says what to do.
 */
export async function offerRepairAndResume(
  ctx: ClusterContext,
  runResult: RunResultWithDetails,
  flags: RunDisplayFlags,
): Promise<RunResultWithDetails> {
  const { run, outcome } = runResult
  if (!canPromptUser() || outcome.run !== 'paused' || outcome.stop.canRepair !== true) return runResult
  const { part: stepId, reason } = outcome.stop
  const stoppedAction = findStep(runResult.state.plan, stepId)?.action
  const nodeText = stoppedAction && 'node' in stoppedAction ? String(stoppedAction.node) : 'it'
  // The question may wait for hours on a terminal that nobody watches.
  const { error } = buildRunReport(runResult)
  await notifyOfRun(ctx.file, { run, plan: runResult.state.plan, status: 'paused', error })
  const answer = await promptUser(`Run ${run} is paused: ${reason}.\nType \`yes\` to repair ${nodeText} and continue: `)
  if (answer !== 'yes') return { ...runResult, wasNotified: true }
  const loadedRun = await loadRun(ctx.file.cluster.name, run)
  const repairEvent = createValidatedResolveStepEvent(
    loadedRun.state,
    stepId,
    'repair',
    formatUserAtHost(),
    'agreed when dcosctl asked',
  )
  return offerRepairAndResume(ctx, await resumeRun(ctx, loadedRun, [repairEvent], flags), flags)
}
