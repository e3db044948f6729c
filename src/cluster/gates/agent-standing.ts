// Checks that an agent is drained, or active again, and says what its drain waits for.

import { formatCount, formatShortList } from '../../base/text/format-list.ts'
import { type Suggestion, suggest } from '../../base/text/suggestion.ts'
import { parseMarathonTaskId } from '../../clients/marathon/task-id.ts'
import { fetchRegisteredAgents } from '../../clients/mesos/agents.ts'
import { fetchMesosTasks, type MesosTask } from '../../clients/mesos/tasks.ts'
import type { NodeName } from '../../plan/types.ts'
import { sanitizeName } from '../../plan/values.ts'
import { buildNodeLogsCommand, dcosUnits, suggestUnitRestart } from '../dcos/units.ts'
import { getMesosLeaderClient } from '../discovery/mesos-leader.ts'
import type { GateCheck } from './checker.ts'

export const agentDrainStateCheck: GateCheck<'agent-standing'> = async ({ node, id, is: wanted }, ctx) => {
  const mesos = await getMesosLeaderClient(ctx)
  const standing = (await fetchRegisteredAgents(mesos)).find(agent => agent.id === id)?.standing
  if (standing === wanted) return { well: true, saw: standing, wanted }
  if (standing === 'draining') {
    const tasks = (await fetchMesosTasks(mesos)).filter(({ agent }) => agent === id)
    return { well: false, wanted, ...describeRemainingDrain(node, tasks) }
  }
  const saw = `${node} is ${standing ?? 'not registered'}`
  const isDown = standing === undefined || standing === 'not active'
  const leave = suggest`if somebody else wanted that, end this run:  dcosctl run abandon --reason '…'`
  return { well: false, saw, wanted, remedy: isDown ? suggestUnitRestart(node, 'agent') : leave }
}

/**
 * Describes what an agent's drain still waits for. A drain ends when every framework has acknowledged that its tasks
 * have ended (seen on Mesos 1.12).
 */
function describeRemainingDrain(
  node: NodeName,
  tasks: readonly MesosTask[],
): { readonly saw: string; readonly remedy: Suggestion } {
  const names = (of: readonly MesosTask[]) =>
    formatShortList([...new Set(of.map(({ id, framework }) => parseMarathonTaskId(id)?.app ?? framework.name))])
  const running = tasks.filter(({ hasEnded }) => !hasEnded)
  if (running.length > 0)
    return {
      saw: `${formatCount(running.length, 'task')} still running on ${node}: ${names(running)}`,
      remedy: suggest`see why they don't end:  ${buildNodeLogsCommand('agent', node)} --since 30m`,
    }
  const silent = tasks.filter(({ framework }) => !framework.connected)
  if (silent.length > 0) {
    const schedulers = formatShortList([...new Set(silent.map(({ framework }) => sanitizeName(framework.name)))])
    return {
      saw: `all tasks on ${node} have ended, but the scheduler of ${schedulers} is not connected and has not acknowledged it`,
      remedy: `start the scheduler of ${schedulers} again`,
    }
  }
  // No task is left, which happens after a framework is removed: Mesos then ends the drain only when the agent
  // registers again.
  return {
    saw: `no task is left on ${node}, but Mesos still calls it draining`,
    remedy: suggest`restart its agent:  dcosctl node exec ${node} --sudo -- systemctl restart ${`${dcosUnits.agent}*`}`,
  }
}
