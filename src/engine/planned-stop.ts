// Pauses a run once at each point that the operator has planned.
import type { PartId, PlannedStop } from '../plan/types.ts'
import type { RunStopReason } from './events.ts'
import type { RunState } from './state.ts'

/** Returns the stop that is planned for this stage or `rolling`, unless the run has paused there already. */
export function findPlannedStop(
  { plan, pausedAsPlanned }: RunState,
  after: PlannedStop['after'],
  part: PartId,
): RunStopReason | undefined {
  if (pausedAsPlanned.has(part) || !plan.plannedStops?.some(stop => stop.after === after && stop.part === part))
    return undefined
  return { part, why: 'planned', reason: `the ${after} are done, as --pause-after has asked` }
}
