// Gives a planner's plan the consent that a command gives it.
import { applyConsent, type ConsentFlags } from '../../src/plan/consent.ts'
import type { Plan } from '../../src/plan/types.ts'

type Planned = Pick<Plan, 'notes' | 'accepted'>

export const withConsent = async <P extends Planned>(plan: P | Promise<P>, flags: ConsentFlags = {}): Promise<P> =>
  applyConsent(await plan, flags, 'ann')

/** Rejects if the plan has a risk that these names don't accept. */
export const accepting = <P extends Planned>(plan: P | Promise<P>, ...accept: string[]): Promise<P> =>
  withConsent(plan, { accept, reason: 'a test' })
