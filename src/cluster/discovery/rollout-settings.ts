// Collects what the cluster file adds to the plan of a rollout of DC/OS, and what its run begins to watch.

import type { RolloutSettings } from '../../../runbooks/rollout.ts'
import { type AgentStatus, isAgentDeactivated } from '../../plan/facts/agent-status.ts'
import { followTasks } from '../../plan/facts/task-ledger.ts'
import { copyMemory, type RunMemory } from '../../plan/memory.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ClusterContext } from '../context/cluster-context.ts'
import { getLedgerSettings } from './ledger-settings.ts'
import { fetchTaskSnapshot } from './task-snapshot.ts'
import { discoverZones } from './zones.ts'

/**
 * @param agents those that go down zone by zone
 * @throws as `discoverZones`
 */
export async function discoverRolloutSettings(
  ctx: ClusterContext,
  agents: readonly { readonly name: NodeName; readonly standing: AgentStatus }[],
): Promise<RolloutSettings> {
  const [snapshot, zones] = await Promise.all([fetchTaskSnapshot(ctx), discoverZones(ctx, agents)])
  const { frameworks = {}, ignoredGroups = [] } = ctx.file.upgrade
  const no = () => false
  const rules = { ...getLedgerSettings(ctx.file), isAccepted: no, isTouched: no, isOpen: no, isExcused: no }
  const wanted = [...snapshot.instancesByApp].filter(([id]) => !rules.isIgnored(id))
  const known: RunMemory = { ...copyMemory(), apps: new Map(wanted.map(([id]) => [id, 'present'])) }
  const { ledger } = followTasks(known, snapshot, rules)
  const tasksByApp = Map.groupBy(ledger.tasks.values(), ({ service, isApp }) => isApp && service)
  const apps = wanted.map(([id, instances]) => {
    const tasks = tasksByApp.get(id) ?? []
    const volumes = tasks.flatMap(({ holds, node }) => (holds === 'volume' ? node : []))
    return { id, instances, serving: tasks.length, ...(volumes.length > 0 && { volumes }) }
  })
  const drainedAgents = agents.filter(isAgentDeactivated).map(({ name }) => name)
  return { hooks: ctx.file.hooks, zones, drainedAgents, watched: { apps, frameworks, ignoredGroups } }
}
