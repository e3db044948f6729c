// Fills in what the plan file of an older release does not say about itself.
import type { DcosPlan } from '../dcos-plan.ts'
import type { ApprovedPlan } from '../expected-plan.ts'
import { restartedTasksLoss, volumesLoss } from '../losses.ts'
import { listActions, type PlanCommandLineOptions, restoreModeSchema } from '../types.ts'

const recordedSince09 = [volumesLoss, restartedTasksLoss]

export function migrateSavedPlan(plan: DcosPlan): ApprovedPlan {
  // Plans name their release since 0.8.0. Before, they recorded at most the losses that are only counted.
  if (plan.release?.startsWith('0.8.')) return { ...plan, unrecorded: { losses: recordedSince09 } }
  if (plan.release !== undefined) return plan
  const madeFrom = plan.madeFrom ?? inferOptions(plan)
  return { ...plan, ...(madeFrom && { madeFrom }), unrecorded: { losses: recordedSince09, mostOthers: true } }
}

/** A plan of 0.1.0 has its options only in its actions, and in a title like `Restore /shop of Marathon … (merge)`. */
function inferOptions({ title, stages }: DcosPlan): PlanCommandLineOptions | undefined {
  const how = restoreModeSchema.safeParse(/\((\w+)\)$/.exec(title)?.[1]).data ?? 'merge'
  const group = /^Restore (\/\S*) of Marathon/.exec(title)?.[1]
  for (const action of listActions({ stages })) {
    if (action.do === 'upgrade-node') return { command: 'upgrade', scriptUrl: action.script.url }
    const source = 'source' in action && typeof action.source === 'object' ? action.source : null
    const { backup = null, identity = null } = source && 'backup' in source ? source : {}
    const restore = { command: 'restore', backup, identity, at: null, into: null, how, node: null } as const
    switch (action.do) {
      case 'lay-zookeeper-image':
        return { ...restore, only: 'zookeeper', at: action.at }
      case 'lay-log-image':
        return { ...restore, only: 'replicated-log', node: source ? null : (action.masters[0] ?? null) }
      case 'restore-subtree': {
        const { path, at, into } = action
        return { ...restore, only: `path:${path}`, at, how: action.how, into: into === path ? null : into }
      }
      case 'put-job':
        return { ...restore, only: 'metronome' }
      case 'put-app':
        if (backup) return { ...restore, only: group ? `marathon:${group}` : 'marathon' }
    }
  }
  return undefined
}
