// Finds an agent again after its boot. Mesos gives it a new id if it has less than before, even by 1 MB of memory.

import { formatShortList } from '../../base/text/format.ts'
import { suggest } from '../../base/text/suggestion.ts'
import { fetchReservations, getPersistentVolumeId } from '../../clients/mesos/reservations.ts'
import { fetchTasksFromAgent } from '../../clients/mesos/task-records.ts'
import { type ClusterContext, createNodeServiceHttpClient } from '../../cluster/context/cluster-context.ts'
import { suggestUnitRestart } from '../../cluster/dcos/units.ts'
import { fetchAgentStatus, getMesosLeaderClient } from '../../cluster/discovery/mesos/mesos-leader.ts'
import type { GateCheck } from '../../cluster/gates/checker.ts'
import { describeAgentAbsence, resetAgentUnreachableTimer } from '../../cluster/gates/mesos/agent-absence.ts'
import type { AgentResources } from '../../plan/actions/maintenance.ts'
import { atThisGate, gateOverrideCommandTemplate } from '../../plan/override.ts'
import { sanitizeName } from '../../plan/values.ts'
import { passVerdict } from '../../plan/verdict.ts'

export const noResources: AgentResources = { cpus: 0, mem: 0, disk: 0, reserved: [] }

/** Returns what each agent has, by its id. */
export async function fetchAgentResources(ctx: ClusterContext): Promise<ReadonlyMap<string, AgentResources>> {
  const { agents } = await fetchReservations(await getMesosLeaderClient(ctx))
  return new Map(
    agents.map(({ id, total, resources }) => {
      const names = resources.map(({ role, resource }) => {
        const volumeId = getPersistentVolumeId(resource)
        return volumeId === undefined
          ? `the reservation of ${sanitizeName(role)}`
          : `the volume ${sanitizeName(volumeId)}`
      })
      return [id, { ...total, reserved: [...new Set(names)] }]
    }),
  )
}

const units = { cpus: 'CPUs', mem: 'MB of memory', disk: 'MB of disk' } as const

function describeChange(before: AgentResources, after: AgentResources): string {
  const changes = (['cpus', 'mem', 'disk'] as const)
    .filter(key => before[key] !== after[key])
    .map(key => `${after[key]} ${units[key]} instead of ${before[key]}`)
  return changes.length > 0
    ? `it has ${changes.join(', and ')}`
    : 'its host name, attributes, ports or checkpoints have changed'
}

/** The agent itself says its id, since Mesos lists the old one until the new one has registered. */
export const machineRegisteredCheck: GateCheck<'machine-registered'> = async (check, ctx) => {
  const { node, before } = check
  const expected = `registered${before ? ', with its volumes and reservations' : ''}`
  const own = await fetchTasksFromAgent(createNodeServiceHttpClient(ctx, node, 'agent')).catch(() => undefined)
  const { id, agentStatus = 'not active' } = await fetchAgentStatus(ctx, check)
  if (own?.id !== id || agentStatus === 'not active') {
    const observed = `${own ? `${node} has not registered` : `the agent on ${node} does not answer`} (${describeAgentAbsence(ctx, node)})`
    return {
      passed: false,
      observed,
      expected,
      suggestion: suggestUnitRestart(node, 'agent'),
      ...atThisGate([`${node} is not active`]),
    }
  }
  resetAgentUnreachableTimer(ctx, node)
  if (id === check.id) return passVerdict(`${agentStatus}, with its old id`, expected)

  const observed = `${node} has the new id ${sanitizeName(id)}`
  const passed = { passed: true, observed, expected, newId: { node, id } }
  if (!before) return passed
  const after = (await fetchAgentResources(ctx)).get(id) ?? noResources
  const lost = before.reserved.filter(name => !after.reserved.includes(name))
  if (lost.length === 0) return { ...passed, warning: `${observed}, since ${describeChange(before, after)}` }
  const suggestion = suggest`put its work directory back, and restart it; or go on without them:  ${gateOverrideCommandTemplate}`
  return {
    ...passed,
    passed: false,
    observed: `${observed}, and lacks ${formatShortList(lost)}`,
    suggestion,
    ...atThisGate(lost),
  }
}
