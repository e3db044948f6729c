// Places the stops of `--pause-after` in the plan of a rollout.

import { usageError } from '../../base/errors.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { listRollouts } from '../../plan/estimate.ts'
import { addNotes, stopNote } from '../../plan/notes.ts'
import type { PartId, Plan, PlannedStop } from '../../plan/types.ts'

type Point = PlannedStop['after']

/** The masters are done with the last stage about them, which in an upgrade is their backup. */
function findPart(plan: Plan, point: Point): PartId | undefined {
  const rollouts = listRollouts(plan).filter(({ lanes }) => lanes.length > 0)
  if (point === 'canaries') return rollouts.findLast(({ id }) => id !== 'masters')?.id
  if (!rollouts.some(({ id }) => id === 'masters')) return undefined
  return plan.stages.findLast(({ id }) => id === 'masters' || id === 'backup-2')?.id
}

/**
 * Places these stops, and again those that a saved plan has brought.
 * @throws DcosctlError USAGE if the plan has no such point
 */
export function addPlannedStops<P extends Plan>(plan: P, addedPoints: readonly Point[] = []): P {
  const points = [...(plan.plannedStops ?? []).map(({ after }) => after), ...addedPoints]
  // With nothing to do, there is nothing to look at.
  if (points.length === 0 || listRollouts(plan).every(({ lanes }) => lanes.length === 0)) return plan
  const plannedStops = [...new Set(points)]
    .toSorted((a, b) => b.localeCompare(a))
    .map(after => {
      const part = findPart(plan, after)
      if (part !== undefined) return { after, part }
      throw usageError(
        `This plan can't pause after the ${after}, because it has no ${after === 'masters' ? 'masters of DC/OS' : 'agents'}.`,
        suggest`leave that out, or use:  --pause-after ${after === 'masters' ? 'canaries' : 'masters'}`,
      )
    })
  const pointsText = plannedStops.map(({ after }) => `after the ${after}`).join(', and again ')
  return addNotes({ ...plan, plannedStops }, [stopNote(`The run pauses ${pointsText}, until you resume it (exit 26).`)])
}
