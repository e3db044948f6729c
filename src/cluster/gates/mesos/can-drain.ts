// Checks Mesos' own conditions for a drain beforehand, since a drain can't be cancelled.
// Source: apache/mesos Master::Http::drainAgent, and Master::checkAndTransitionDrainingAgent.

import { formatShortList } from '../../../base/text/format.ts'
import { type Suggestion, suggest } from '../../../base/text/suggestion.ts'
import { fetchMaintenanceWindows, type MesosAgent } from '../../../clients/mesos/agents.ts'
import { fetchMesosTasks, type MesosTask } from '../../../clients/mesos/tasks.ts'
import { atThisGate } from '../../../plan/override.ts'
import { sanitizeServiceName } from '../../../plan/values.ts'
import { passVerdict } from '../../../plan/verdict.ts'
import { type ClusterContext, createNodeServiceHttpClient } from '../../context/cluster-context.ts'
import { buildPostToMesosCommand } from '../../discovery/mesos/maintenance.ts'
import { fetchAgents, findAgentOnMachine, findLeadingMaster } from '../../discovery/mesos/mesos-leader.ts'
import type { GateCheck } from '../checker.ts'

type Machine = { readonly hostname?: string | undefined; readonly ip?: string | undefined }

const isMachineOf = ({ hostname, address }: MesosAgent, machine: Machine): boolean =>
  machine.ip === address && machine.hostname?.toLowerCase() === hostname?.toLowerCase()

export const canDrainCheck: GateCheck<'can-drain'> = async (check, ctx, { run }) => {
  const expected = 'no maintenance schedule, and a connected scheduler for every task'
  const leader = await findLeadingMaster(ctx)
  const mesos = createNodeServiceHttpClient(ctx, leader, 'mesos')
  const [listed, tasks, windows] = await Promise.all([
    fetchAgents(ctx),
    fetchMesosTasks(mesos),
    fetchMaintenanceWindows(mesos),
  ])
  const agents = check.agents
    .filter(({ node }) => !run.dropped.has(node) && !run.held.has(node))
    .flatMap(planned => {
      const agent = findAgentOnMachine(ctx, listed.agents, planned)
      return agent && agent.state !== 'drained' ? { ...agent, node: planned.node } : []
    })

  const machines = windows.flatMap(window => window.machine_ids)
  const scheduled = agents.filter(
    agent => agent.state !== 'draining' && machines.some(machine => isMachineOf(agent, machine)),
  )
  const nodeById = new Map(agents.map(({ id, node }) => [id, node]))
  const orphans = tasks.filter(({ agent, framework }) => !framework.connected && nodeById.has(agent))
  const problems = [...Map.groupBy(orphans, ({ framework }) => sanitizeServiceName(framework.name))].map(
    ([name, group]) => {
      const nodesText = formatShortList([...new Set(group.flatMap(({ agent }) => nodeById.get(agent) ?? []))])
      return `the scheduler of ${name} is not connected, so a drain of ${nodesText} would never end`
    },
  )
  if (scheduled.length > 0)
    problems.push(
      `Mesos drains no agent that is in its maintenance schedule: ${formatShortList(scheduled.map(({ node }) => node))}`,
    )
  if (problems.length === 0) return passVerdict('nothing is in the way', expected)

  const names = new Set([
    ...orphans.map(
      ({ agent, framework }) => `${nodeById.get(agent)} has tasks of ${sanitizeServiceName(framework.name)}`,
    ),
    ...scheduled.map(({ node }) => `${node} is in the maintenance schedule`),
  ])
  const remainingWindows = windows
    .map(window => ({
      ...window,
      machine_ids: window.machine_ids.filter(machine => !scheduled.some(agent => isMachineOf(agent, machine))),
    }))
    .filter(window => window.machine_ids.length > 0)
  const suggestion = orphans[0]
    ? await suggestForAbsentScheduler(ctx, orphans[0].framework)
    : suggest`take ${scheduled.length === 1 ? 'it' : 'them'} out of the schedule:  ${buildPostToMesosCommand(ctx, leader, '/maintenance/schedule', JSON.stringify({ windows: remainingWindows }))}`
  return { passed: false, observed: formatShortList(problems, '; '), expected, suggestion, ...atThisGate([...names]) }
}

export async function suggestForAbsentScheduler(
  ctx: ClusterContext,
  { id, name }: MesosTask['framework'],
): Promise<Suggestion> {
  const teardown = buildPostToMesosCommand(
    ctx,
    await findLeadingMaster(ctx),
    '/teardown',
    `frameworkId=${encodeURIComponent(id)}`,
  )
  return suggest`start the scheduler of ${sanitizeServiceName(name)} again; if it is gone for good, tear it down, which ends all its tasks:  ${teardown}`
}
