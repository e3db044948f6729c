// Runs `dcosctl restore`, from a backup or from a saved plan.
import type { BaseCommand } from '../cli/base-command.ts'
import { refuseWhileLocked } from '../lock/session.ts'
import { planRestore } from '../restore/plan-restore.ts'
import type { ConfigFlag } from '../world/open-store.ts'
import { releasingLeftovers } from './own-leftovers.ts'
import { type PlanRunFlags, planAndRun } from './plan-and-run.ts'
import { planAgain, readSavedPlan } from './saved-plan.ts'

/** `given`: the names of the flags that were typed. */
export async function runRestore(
  command: BaseCommand,
  source: string | undefined,
  flags: Parameters<typeof planRestore>[2] & PlanRunFlags & ConfigFlag,
  given: readonly string[],
): ReturnType<typeof planAndRun> {
  const saved = source?.endsWith('.json') && (await readSavedPlan(source, 'restore', given))
  return planAndRun(command, flags, async world => {
    const plan = saved ? await planAgain(world, saved) : await planRestore(world, source, flags)
    if (!flags.plan) await releasingLeftovers(world, () => refuseWhileLocked(world))
    return plan
  })
}
