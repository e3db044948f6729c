// The type of a DC/OS check's implementation.
import type { GateChecker, GateRunInfo } from '../../engine/ports.ts'
import type { Check } from '../../plan/checks.ts'
import { getRunbookTraits } from '../../plan/runbooks.ts'
import type { ClusterContext } from '../context/cluster-context.ts'

export type GateCheck<K extends Check['type']> = GateChecker<Extract<Check, { type: K }>, ClusterContext>

/** Returns true if the step after a gate may be what makes its node healthy. */
export const mayRepairNode = (isRetry: boolean | undefined, run: GateRunInfo | undefined): boolean =>
  isRetry === true || (run?.plan !== undefined && getRunbookTraits(run.plan).repairsNodes === true)
