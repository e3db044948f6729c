// Waits until the plans of an SDK service are complete.

import type { GateCheck } from '../../cluster/gates/checker.ts'
import { failVerdict, passVerdict } from '../../plan/verdict.ts'
import { fetchIncompletePlans } from '../apps/deploy/sdk-plans.ts'

export const plansCompleteCheck: GateCheck<'plans-complete'> = async ({ app }, ctx) => {
  const expected = 'its plans are complete'
  const [plan] = await fetchIncompletePlans(ctx, app)
  return plan ? failVerdict(plan.message, expected, plan.suggestion) : passVerdict(expected, expected)
}
