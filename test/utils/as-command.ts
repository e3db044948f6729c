// Lets a test call a planner with flags that only consent reads.
import { applyConsent } from '../../src/plan/consent.ts'
import type { Plan } from '../../src/plan/types.ts'

/** Returns the planner as a command calls it. Its last object has the flags, and its last text says who accepts. */
export const asCommand =
  <P extends Pick<Plan, 'notes' | 'accepted'> | undefined>(planner: (...args: never[]) => Promise<P>) =>
  async (...args: unknown[]): Promise<P> => {
    const flags = args.findLast(each => typeof each === 'object' && each !== null && !('steps' in each)) ?? {}
    const plan = await planner(...(args as never[]))
    return plan ? applyConsent(plan, flags, args.findLast(each => typeof each === 'string') ?? 'ann') : plan
  }
