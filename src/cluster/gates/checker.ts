// The type of a DC/OS check's implementation.
import type { GateChecker } from '../../engine/ports.ts'
import type { Check } from '../../plan/checks.ts'
import type { ClusterContext } from '../context/cluster-context.ts'

export type GateCheck<K extends Check['ask']> = GateChecker<Extract<Check, { ask: K }>, ClusterContext>
