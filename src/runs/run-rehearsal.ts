// Runs `dcosctl upgrade --rehearse`.
import type { CommandReport } from '../cli/base-command.ts'
import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { haltsWholeRun } from '../engine/keep-going.ts'
import { type RehearsalResult, reportRehearsal } from '../operations/upgrade/rehearsal/report.ts'
import type { DcosPlan } from '../plan/dcos-plan.ts'
import type { RunDisplayFlags } from './drive.ts'
import { buildRunReport, type RunOutcomeJson } from './report.ts'
import { startRun } from './start.ts'

/** Runs the rehearsal of an upgrade. Asks for no confirmation because, like a backup, it stops nothing. */
export async function runUpgradeRehearsal(
  ctx: ClusterContext,
  plan: DcosPlan,
  flags: RunDisplayFlags,
): Promise<CommandReport<RehearsalResult | RunOutcomeJson>> {
  const result = await startRun(ctx, plan, flags)
  const wasCutShort = 'stop' in result.outcome && haltsWholeRun(result.outcome.stop)
  return wasCutShort ? buildRunReport(result) : reportRehearsal(result.state)
}
