// Checks that an agent is drained, or active again, and says what its drain waits for.
import { counted, listSome } from '../../base/text/list-some.ts'
import { instanceOfTask } from '../../clients/marathon/task-id.ts'
import { registeredAgents } from '../../clients/mesos/agents.ts'
import { listedTasks, type MesosTask } from '../../clients/mesos/tasks.ts'
import type { NodeName } from '../../plan/types.ts'
import { plainName } from '../../plan/values.ts'
import { logsOf, restartOn, units } from '../dcos/units.ts'
import { leadingMesos } from '../discovery/mesos-leader.ts'
import type { Ask } from './checker.ts'

export const agentStanding: Ask<'agent-standing'> = async ({ node, id, is: wanted }, world) => {
  const mesos = await leadingMesos(world)
  const standing = (await registeredAgents(mesos)).find(agent => agent.id === id)?.standing
  if (standing === wanted) return { well: true, saw: standing, wanted }
  if (standing === 'draining') {
    const tasks = (await listedTasks(mesos)).filter(({ agent }) => agent === id)
    return { well: false, wanted, ...whatIsLeft(node, tasks) }
  }
  const saw = `${node} is ${standing ?? 'not registered'}`
  const isDown = standing === undefined || standing === 'not active'
  const leave = "if somebody else wanted that, end this run:  dcosctl run abandon --reason '…'"
  return { well: false, saw, wanted, remedy: isDown ? restartOn(node, 'agent') : leave }
}

/** A drain ends when every framework has acknowledged that its tasks have ended (seen on Mesos 1.12). */
function whatIsLeft(node: NodeName, tasks: readonly MesosTask[]): { readonly saw: string; readonly remedy: string } {
  const names = (of: readonly MesosTask[]) =>
    listSome([...new Set(of.map(({ id, framework }) => instanceOfTask(id)?.app ?? framework.name))])
  const running = tasks.filter(({ hasEnded }) => !hasEnded)
  if (running.length > 0)
    return {
      saw: `${counted(running.length, 'task')} still running on ${node}: ${names(running)}`,
      remedy: `see why they don't end:  ${logsOf('agent', node)} --since 30m`,
    }
  const silent = tasks.filter(({ framework }) => !framework.connected)
  if (silent.length > 0) {
    const schedulers = listSome([...new Set(silent.map(({ framework }) => plainName(framework.name)))])
    return {
      saw: `all tasks on ${node} have ended, but the scheduler of ${schedulers} is not connected and has not acknowledged it`,
      remedy: `start the scheduler of ${schedulers} again`,
    }
  }
  // This happens after a framework is removed: Mesos then ends the drain only when the agent registers again.
  return {
    saw: `no task is left on ${node}, but Mesos still calls it draining`,
    remedy: `restart its agent:  dcosctl node exec ${node} --sudo -- systemctl restart '${units.agent}*'`,
  }
}
