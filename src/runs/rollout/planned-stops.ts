// Chooses the stops of `--pause-after` among those that the runbook of a rollout offers.

import { usageError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { listRollouts } from '../../plan/estimate.ts'
import { addNotes, stopNote } from '../../plan/notes.ts'
import type { Plan, PlannedStop } from '../../plan/types.ts'

type Point = PlannedStop['after']

/**
 * Chooses these stops, and again those that a saved plan has brought.
 * @throws DcosctlError USAGE if the plan has no such point
 */
export function addPlannedStops<P extends Plan>(plan: P, addedPoints: readonly Point[] = []): P {
  const points = [...(plan.plannedStops ?? []).map(({ after }) => after), ...addedPoints]
  // With nothing to do, there is nothing to look at.
  if (points.length === 0 || listRollouts(plan).every(({ lanes }) => lanes.length === 0)) return plan
  const plannedStops = [...new Set(points)]
    .toSorted((a, b) => b.localeCompare(a))
    .map(after => {
      const stop = plan.possibleStops?.find(possible => possible.after === after)
      if (stop) return stop
      throw usageError(
        `This plan can't pause after the ${after}, because it has no ${after === 'masters' ? 'masters of DC/OS' : 'agents'}.`,
        suggest`leave that out, or use:  --pause-after ${after === 'masters' ? 'canaries' : 'masters'}`,
      )
    })
  const pointsText = plannedStops.map(({ after }) => `after the ${after}`).join(', and again ')
  return addNotes({ ...plan, plannedStops }, [stopNote(`The run pauses ${pointsText}, until you resume it (exit 26).`)])
}
