// Runs `dcosctl upgrade --rehearse`.
import type { Report } from '../cli/base-command.ts'
import type { World } from '../cluster/context/world.ts'
import { isHalt } from '../engine/keep-going.ts'
import { type RehearsalEnding, reportRehearsal } from '../operations/upgrade/rehearsal/report.ts'
import type { DcosPlan } from '../plan/dcos-plan.ts'
import type { RunFlags } from './drive.ts'
import { type RunEnding, reportRun } from './report.ts'
import { startRun } from './start.ts'

/** Asks for no confirmation because, like a backup, a rehearsal stops nothing. */
export async function runRehearsal(
  world: World,
  plan: DcosPlan,
  flags: RunFlags,
): Promise<Report<RehearsalEnding | RunEnding>> {
  const result = await startRun(world, plan, flags)
  const wasCutShort = 'stop' in result.outcome && isHalt(result.outcome.stop)
  return wasCutShort ? reportRun(result) : reportRehearsal(result.state)
}
