// Builds the output of `--plan --json`. Each field that the manual promises is named here.

import { toClusterJson } from '../../plan/cluster-json.ts'
import type { DcosPlan } from '../../plan/dcos-plan.ts'
import type { PlanNote } from '../../plan/notes.ts'
import type { Acceptance } from '../../plan/types.ts'
import type { Blocker } from '../readiness.ts'

export type PlanJson = ReturnType<typeof toPlanJson>

/** @param blockers why the run can't start now */
export function toPlanJson(plan: DcosPlan, blockers: readonly Blocker[]) {
  const { title, cluster, notes, accepted, stages, ...unpromised } = plan
  return {
    title,
    cluster: toClusterJson(cluster),
    ...unpromised,
    notes: notes.map(toNoteJson),
    accepted: accepted.map(toAcceptanceJson),
    stages: stages.map(({ title, ...unpromised }) => ({ title, ...unpromised })),
    obstacles: toObstaclesJson(blockers),
  }
}

function toNoteJson({ text, topic, items, args, ...unpromised }: PlanNote) {
  return { topic, text, items, args, ...unpromised }
}

function toAcceptanceJson({ what, by, reason, ...unpromised }: Acceptance) {
  return { what, by, reason, ...unpromised }
}

export const toObstaclesJson = (blockers: readonly Blocker[]) =>
  blockers.map(({ id, message, suggestion }) => ({ id, says: message, suggestion: suggestion ?? null }))
