// Gives a planner's plan the consent that a command gives it.
import { applyConsent } from '../../src/plan/consent.ts'
import type { Plan } from '../../src/plan/types.ts'

/** Rejects if the plan has a risk that these names don't accept. */
export const accepting = async <P extends Pick<Plan, 'notes' | 'accepted'>>(
  plan: P | Promise<P>,
  ...accept: string[]
): Promise<P> => applyConsent(await plan, { accept, reason: 'a test' }, 'ann')
