// Waits until the plans of an SDK service are complete.

import type { GateCheck } from '../../cluster/gates/checker.ts'
import { fetchIncompletePlans } from '../apps/deploy/sdk-plans.ts'

export const plansCompleteCheck: GateCheck<'plans-complete'> = async ({ app }, ctx) => {
  const wanted = 'its plans are complete'
  const [plan] = await fetchIncompletePlans(ctx, app)
  return plan ? { well: false, saw: plan.says, wanted, remedy: plan.remedy } : { well: true, saw: wanted, wanted }
}
