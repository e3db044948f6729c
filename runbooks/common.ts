// What the plans of several runbooks have in common.

import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import type { Note } from '../src/plan/notes.ts'
import type { RunbookName } from '../src/plan/runbooks.ts'
import type { GateTiming } from '../src/plan/types.ts'

/** The fields that a runbook copies from its options into its plan. */
export type BasePlanOptions = Pick<DcosPlan, 'cluster' | 'accepted'> & { readonly notes: readonly Note[] }

/** Returns the first fields of a plan that changes the cluster under its lock, and pauses if something fails. */
export const resumablePlanFields = (runbookName: RunbookName, clusterNameAndId: DcosPlan['cluster']) =>
  ({ format: 1, runbook: runbookName, lock: 'changing', onFailure: 'pause', cluster: clusterNameAndId }) as const

/** Returns the rules of a rollout that stops at the first node that fails. */
export const oneNodeAtATime = (nodeOrder: 'by-rank' | 'as-listed', patienceTiming: GateTiming) =>
  ({ order: nodeOrder, atMost: 1, canaries: 0, soak: 0, budget: { failures: 0 }, patience: patienceTiming }) as const

/** Returns the rules of a rollout that works on several nodes at once, in any order. */
export const nodesInParallel = (atMost: number, maxFailures: number, patienceTiming: GateTiming) =>
  ({ order: 'any', atMost, canaries: 0, soak: 0, budget: { failures: maxFailures }, patience: patienceTiming }) as const
