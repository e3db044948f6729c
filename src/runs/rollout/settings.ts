// Gives the plan of any rollout the zones and hooks of the cluster file.

import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import { listRollouts } from '../../plan/estimate.ts'
import { addNotes, stopNote } from '../../plan/notes.ts'
import { addCheckHook, addHooks, recordHooks } from './hooks.ts'
import { addZones, describeZones } from './zones.ts'

export async function applyRolloutSettings(ctx: ClusterContext, plan: DcosPlan): Promise<DcosPlan> {
  const rolloutParts = listRollouts(plan)
  if (rolloutParts.length === 0) return plan
  const stagesWithSettings = await Promise.all(
    plan.stages.map(async stage => {
      const partPromises = stage.parts.map(async part =>
        part.kind === 'rolling' && rolloutParts.includes(part) ? addHooks(await addZones(ctx, part), ctx.file) : part,
      )
      return { ...stage, parts: await Promise.all(partPromises) }
    }),
  )
  const zoneNotes = listRollouts({ stages: stagesWithSettings }).flatMap(describeZones).map(stopNote)
  const planWithZones = addNotes({ ...plan, stages: stagesWithSettings }, zoneNotes)
  return addCheckHook(recordHooks(planWithZones, ctx.file, ['beforeNode', 'afterNode']), ctx.file)
}
