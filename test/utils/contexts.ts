// What the engine passes to a gate or a step, for tests that call one directly.
import { outsideRun } from '../../src/cluster/gates/checker.ts'
import type { GateContext } from '../../src/engine/ports.ts'

/** By default, the gate is asked outside a run, and is never aborted. */
export const gateContextOf = (fields: Partial<GateContext> = {}): GateContext => ({
  ...outsideRun(new AbortController().signal),
  ...fields,
})
