// What the engine passes to a gate, a step or the chooser of lanes, for tests that call one directly.
import { noRun, outsideRun } from '../../src/cluster/gates/checker.ts'
import type { GateContext, LaneOverview, StepContext } from '../../src/engine/ports.ts'

/** By default, the gate is asked outside a run, and is never aborted. */
export const gateContextOf = (fields: Partial<GateContext> = {}): GateContext => ({
  ...outsideRun(new AbortController().signal),
  ...fields,
})

/** By default, the first attempt of a step in a run that has done, accepted and recorded nothing. */
export const stepContextOf = (fields: Partial<StepContext> = {}): StepContext => ({
  run: 'r',
  part: 'p',
  attempt: 1,
  mayRepair: false,
  token: 1,
  finished: () => [],
  planned: () => [],
  getRunInfo: () => noRun,
  isAccepted: () => false,
  recordName: async () => {},
  nameOf: () => undefined,
  signal: new AbortController().signal,
  log: () => {},
  ...fields,
})

/** By default, no lane has begun, and no gate has passed. */
export const laneOverviewOf = (fields: Pick<LaneOverview, 'candidates'> & Partial<LaneOverview>): LaneOverview => ({
  underWay: [],
  failedNodes: [],
  listBegun: () => [],
  droppedNodes: new Set(),
  hasVerified: () => false,
  run: noRun,
  ...fields,
})
