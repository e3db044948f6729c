// Offers to repair a node on which an upgrade was cut off, and then continues the run.
import { askPerson } from '../cli/ask-person.ts'
import { whoDecides } from '../cli/whoami.ts'
import type { World } from '../cluster/context/world.ts'
import { stepOf } from '../engine/plan-parts.ts'
import type { ExplainedRun } from './aftermath.ts'
import type { RunFlags } from './drive.ts'
import { knownRun } from './find-run.ts'
import { resolveStep } from './record-decision.ts'
import { resumeRun } from './resume.ts'

/** Without a terminal to ask on, the run stays paused, and its report says what to do. */
export async function repairIfAgreed(world: World, result: ExplainedRun, flags: RunFlags): Promise<ExplainedRun> {
  const { run, outcome } = result
  const canAsk = process.stdin.isTTY && process.stderr.isTTY
  if (!canAsk || outcome.run !== 'paused' || outcome.stop.canRepair !== true) return result
  const { part, reason } = outcome.stop
  const action = stepOf(result.state.plan, part)?.action
  const node = action && 'node' in action ? String(action.node) : 'it'
  const typed = await askPerson(`Run ${run} is paused: ${reason}.\nType \`yes\` to repair ${node} and continue: `)
  if (typed !== 'yes') return result
  const known = await knownRun(world.file.cluster.name, run)
  const said = resolveStep(known.state, part, 'repair', whoDecides(), 'agreed when dcosctl asked')
  return repairIfAgreed(world, await resumeRun(world, known, [said], flags), flags)
}
