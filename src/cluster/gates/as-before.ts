// Checks that nothing runs worse than when the plan was made.

import { formatShortList } from '../../base/text/format-list.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { fetchAppStatuses } from '../../clients/marathon/marathon.ts'
import { gateOverrideCommandTemplate } from '../../plan/override.ts'
import { findMarathonLeader } from '../discovery/marathon.ts'
import { fetchAgents, getAgentName } from '../discovery/mesos-leader.ts'
import type { GateCheck } from './checker.ts'

const continueWithoutDeletedSuggestion = suggest`go on without what was deleted, and restore it afterwards:  ${gateOverrideCommandTemplate}`

export const agentsAndAppsMatchBaselineCheck: GateCheck<'as-before'> = async (
  { baseline },
  ctx,
  _signal,
  _again,
  excused,
) => {
  const wanted = 'the same agents, apps as healthy as before, the same Marathon framework'
  const [{ agents }, { marathon, info }] = await Promise.all([fetchAgents(ctx), findMarathonLeader(ctx)])
  const current = await fetchAppStatuses(marathon)
  const worse: string[] = []
  const deleted: string[] = []
  // An agent that was drained in the meantime does not count as lost.
  const known = agents.filter(({ standing }) => standing !== 'not active')
  const ids = new Map(known.map(agent => [getAgentName(ctx, agent), agent.id]))
  const planned = baseline.agents.filter(({ node }) => !excused?.dropped.has(node))
  for (const { node, id } of planned) {
    if (!ids.has(node)) worse.push(`agent ${node} is gone`)
    else if (ids.get(node) !== id) worse.push(`agent ${node} has a new id`)
  }
  if (baseline.frameworkId !== info.frameworkId) worse.push(`Marathon's framework id is ${info.frameworkId ?? 'none'}`)
  const found = new Map(current.map(app => [app.id, app]))
  for (const before of baseline.apps) {
    const app = found.get(before.id)
    if (!app) deleted.push(before.id)
    else if (app.tasksRunning < before.running)
      worse.push(`app ${before.id} runs ${app.tasksRunning} of ${before.running}`)
    else if (app.tasksUnhealthy > before.unhealthy)
      worse.push(`app ${before.id} has ${app.tasksUnhealthy} unhealthy tasks`)
  }
  if (worse.length + deleted.length === 0)
    return { well: true, saw: `agents: ${planned.length}, apps: ${baseline.apps.length}`, wanted }
  // Waiting won't bring back a deleted app, and nobody can restore it while this run holds the lock.
  const remedy = worse.length === 0 ? continueWithoutDeletedSuggestion : suggest`see the whole cluster:  dcosctl status`
  const saw = formatShortList([...worse, ...deleted.map(id => `app ${id} is gone`)], '; ')
  return { well: false, saw, wanted, remedy, ...(deleted.length > 0 && { deleted }) }
}
