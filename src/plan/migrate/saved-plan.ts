// Fills in what the plan file of an older release does not say about itself.
import type { DcosPlan } from '../dcos-plan.ts'
import type { ApprovedPlan } from '../expected-plan.ts'
import { restartedTasksLoss, volumesLoss } from '../losses.ts'
import { listActions, planCommandLineOptionsSchema } from '../types.ts'

const recordedSince09 = [volumesLoss, restartedTasksLoss]

export function migrateSavedPlan(saved: DcosPlan): ApprovedPlan {
  const plan = saved.runbook === 'restore-marathon' ? withoutLastIdleGate(saved) : saved
  // Plans name their release since 0.8.0. Before, they recorded at most the losses that are only counted.
  if (plan.release?.startsWith('0.9.')) return { ...plan, unrecorded: { losses: [] } }
  if (plan.release?.startsWith('0.8.')) return { ...plan, unrecorded: { losses: recordedSince09 } }
  if (plan.release !== undefined) return plan
  const madeFrom = plan.madeFrom ?? planCommandLineOptionsSchema.safeParse(inferOptions(plan)).data
  return { ...plan, ...(madeFrom && { madeFrom }), unrecorded: { losses: recordedSince09, mostOthers: true } }
}

/** Up to 0.9.0, a restore of apps asked twice at its end whether they were still being deployed. */
const withoutLastIdleGate = (plan: DcosPlan): DcosPlan => ({
  ...plan,
  stages: plan.stages.map(stage => ({
    ...stage,
    parts: stage.parts.filter(({ id }) => id !== 'afterwards/no-deployments'),
  })),
})

const appsOrJobsTitle = /^Restore (?:all apps|the jobs|(\/\S*)) of (Marathon|Metronome) on \S+ from (\S+) \((\w+)\)$/

/** A plan of 0.1.0 has its options only in its actions and its title. A restore of apps or jobs may have no actions. */
function inferOptions(plan: DcosPlan): unknown {
  const actions = listActions(plan)
  const [source] = actions.flatMap(action =>
    'source' in action && typeof action.source === 'object' && action.source && 'backup' in action.source
      ? action.source
      : [],
  )
  const { backup = null, identity = null } = source ?? {}
  const restore = { command: 'restore', backup, identity, at: null, into: null, how: 'merge', node: null }
  const [, group, service, backupInTitle, how] = appsOrJobsTitle.exec(plan.title) ?? []
  if (service)
    return { ...restore, backup: backupInTitle, how, only: service.toLowerCase() + (group ? `:${group}` : '') }
  for (const action of actions)
    switch (action.type) {
      case 'upgrade-node':
        return { command: 'upgrade', scriptUrl: action.script.url }
      case 'stage-zookeeper-image':
        return { ...restore, only: 'zookeeper', at: action.at }
      case 'stage-log-image':
        return { ...restore, only: 'replicated-log', node: source ? null : (action.masters[0] ?? null) }
      case 'restore-subtree': {
        const { path, at, into } = action
        return { ...restore, only: `path:${path}`, at, how: action.how, into: into === path ? null : into }
      }
    }
  return undefined
}
