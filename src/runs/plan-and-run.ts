// Runs a command that makes a plan: shows it, or asks you and carries it out.

import type { BaseCommand } from '../cli/base-command.ts'
import type { ConfigFlag } from '../cluster/context/open-store.ts'
import type { World } from '../cluster/context/world.ts'
import { noDeployments } from '../cluster/gates/no-deployments.ts'
import { withWorld } from '../cluster/open.ts'
import type { DcosPlan } from '../plan/dcos-plan.ts'
import { type PlanJson, planJson } from '../plan/plan-json.ts'
import { planText } from '../plan/text.ts'
import { confirmPlan } from './confirm.ts'
import type { RunFlags } from './drive.ts'
import { repairIfAgreed } from './repair-if-agreed.ts'
import { type RunEnding, reportRun } from './report.ts'
import { savePlan } from './saved-plan.ts'
import { startRun } from './start.ts'

export interface PlanRunFlags extends RunFlags {
  readonly plan: boolean
  /** The file to save the plan to. */
  readonly out?: string | undefined
  readonly confirm?: string | undefined
}

/** Makes the plan, then shows or runs it. Returns the output for `--json`. */
export const planAndRun = (
  command: BaseCommand,
  flags: PlanRunFlags & ConfigFlag,
  makePlan: (world: World) => Promise<DcosPlan>,
): Promise<PlanJson | RunEnding> =>
  withWorld(flags, async world => showOrRun(command, world, await makePlan(world), flags))

/** `before` is called after the confirmation and before the run starts. */
export async function showOrRun(
  command: BaseCommand,
  world: World,
  plan: DcosPlan,
  flags: PlanRunFlags,
  before?: () => Promise<void>,
): Promise<PlanJson | RunEnding> {
  if (flags.plan) {
    command.answer(planText(plan))
    await warnOfDeployments(world, plan, command.tell)
    if (flags.out) await savePlan(flags.out, plan)
    return planJson(plan)
  }
  await confirmPlan(plan, flags.confirm)
  await before?.()
  return command.report(reportRun(await repairIfAgreed(world, await startRun(world, plan, flags), flags)))
}

/** Warns that a plan that looks fine would wait at its first check. An upgrade's plan already says so itself. */
async function warnOfDeployments(
  world: World,
  { stages, madeFrom }: DcosPlan,
  tell: (text: string) => void,
): Promise<void> {
  const waits = stages[0]?.parts.some(part => part.kind === 'gate' && part.check.ask === 'no-deployments')
  if (!waits || madeFrom?.command === 'upgrade') return
  const verdict = await noDeployments({ ask: 'no-deployments' }, world, new AbortController().signal).catch(
    () => undefined,
  )
  if (verdict?.well === false)
    tell(`Warning: this can't start beside Marathon's deployments: ${verdict.saw}.\nFirst ${verdict.remedy}`)
}
