// The type of a check's implementation, and what a check knows of the run that asks it.
import type { GateChecker, GateContext, GateRunInfo } from '../../engine/ports.ts'
import type { Check } from '../../plan/checks.ts'
import { getRunbookTraits } from '../../plan/runbooks.ts'
import type { ClusterContext } from '../context/cluster-context.ts'

export type GateCheck<K extends Check['type']> = GateChecker<Extract<Check, { type: K }>, ClusterContext>

/** What is known outside a run, as for `--plan`: it has no name and no plan, and has touched nothing. */
export const noRun: GateRunInfo = { dropped: new Set(), held: new Set() }

/** The context for a check that is asked outside a run, or by another check that shares nothing of its run. */
export const outsideRun = (signal: AbortSignal): GateContext => ({ signal, isRetry: false, run: noRun })

/** Returns true if the step after a gate may be what makes its node healthy. */
export const mayRepairNode = (isRetry: boolean, run: GateRunInfo): boolean =>
  isRetry || (run.plan !== undefined && getRunbookTraits(run.plan).repairsNodes === true)
