// Offers to repair a node on which an upgrade was cut off, and then continues the run.
import { canPromptUser, promptUser } from '../cli/prompt-user.ts'
import { formatUserAtHost } from '../cli/whoami.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { findStep } from '../engine/plan-parts.ts'
import type { RunResultWithDetails } from './aftermath.ts'
import type { RunDisplayFlags } from './drive.ts'
import { loadRun } from './find-run.ts'
import { createValidatedResolveStepEvent } from './record-decision.ts'
import { resumeRun } from './resume.ts'

/**
 * Offers to repair a node whose upgrade was cut off, then resumes the run. Without a terminal to ask on, the run stays
 * paused, and its report says what to do.
 */
export async function offerRepairAndResume(
  ctx: ClusterContext,
  result: RunResultWithDetails,
  flags: RunDisplayFlags,
): Promise<RunResultWithDetails> {
  const { run, outcome } = result
  if (!canPromptUser() || outcome.run !== 'paused' || outcome.stop.canRepair !== true) return result
  const { part, reason } = outcome.stop
  const action = findStep(result.state.plan, part)?.action
  const node = action && 'node' in action ? String(action.node) : 'it'
  const input = await promptUser(`Run ${run} is paused: ${reason}.\nType \`yes\` to repair ${node} and continue: `)
  if (input !== 'yes') return result
  const loadedRun = await loadRun(ctx.file.cluster.name, run)
  const decision = createValidatedResolveStepEvent(
    loadedRun.state,
    part,
    'repair',
    formatUserAtHost(),
    'agreed when dcosctl asked',
  )
  return offerRepairAndResume(ctx, await resumeRun(ctx, loadedRun, [decision], flags), flags)
}
