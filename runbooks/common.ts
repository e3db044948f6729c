// What the plans of several runbooks have in common.

import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import type { Note } from '../src/plan/notes.ts'
import type { RunbookName } from '../src/plan/runbooks.ts'
import type { GateTiming } from '../src/plan/types.ts'

/** The fields that a runbook copies from its options into its plan. */
export type BasePlanOptions = Pick<DcosPlan, 'cluster' | 'accepted'> & { readonly notes: readonly Note[] }

/** Returns the first fields of a plan that changes the cluster under its lock, and pauses if something fails. */
export const resumablePlanFields = (runbook: RunbookName, cluster: DcosPlan['cluster']) =>
  ({ format: 1, runbook, lock: 'changing', onFailure: 'pause', cluster }) as const

/** Returns the rules of a rollout that stops at the first node that fails. */
export const oneNodeAtATime = (order: 'by-rank' | 'as-listed', timing: GateTiming) =>
  ({ order, atMost: 1, canaries: 0, soak: 0, budget: { failures: 0 }, patience: timing }) as const

/** Returns the rules of a rollout that works on several nodes at once, in any order. */
export const nodesInParallel = (atMost: number, maxFailures: number, timing: GateTiming) =>
  ({ order: 'any', atMost, canaries: 0, soak: 0, budget: { failures: maxFailures }, patience: timing }) as const
