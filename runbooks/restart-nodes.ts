// Builds the plan that restarts DC/OS on nodes, with an upgrade's order, checks and limits.

import type { NodeRole } from '../src/plan/actions.ts'
import { nonEmptyStages, omitFalse, stage, step } from '../src/plan/builders.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import type { AgentFacts, ClusterFacts, MasterFacts } from '../src/plan/facts/facts.ts'
import { compareNamesNaturally, sortLeadersLast } from '../src/plan/facts/ranks.ts'
import type { TaskFacts } from '../src/plan/facts/tasks.ts'
import { collapseNameRanges } from '../src/plan/ranges.ts'
import type { AcceptedRisk, NodeName } from '../src/plan/types.ts'
import { type AgentNameAddressAndId, healthyAsBeforeGate } from './gates.ts'
import {
  type AgentRolloutLimits,
  buildAgentRollout,
  buildMasterRollout,
  chooseLockModeByMasterCount,
  clusterHealthyGates,
  type GateTimeouts,
  type PerNodeRolloutOperation,
} from './node-by-node.ts'
import { summarizeEndingTasks, tasksKeptGate } from './tasks.ts'
import { buildDeactivatedAgentNotes, buildMaintenanceNotes, buildMasterOrderNotes } from './upgrade-notes.ts'

/** A node that is to be restarted, with the version that it runs. */
type NodeToRestart<N> = N & { readonly version: string }

export interface RollingDcosRestartOptions {
  readonly cluster: ClusterFacts['cluster']
  /** All masters of the cluster. */
  readonly allMasters: readonly NodeName[]
  readonly masters: readonly NodeToRestart<MasterFacts>[]
  readonly agents: readonly NodeToRestart<AgentFacts>[]
  /** The agents that Mesos lists and that are not being restarted. */
  readonly otherAgents: readonly AgentNameAddressAndId[]
  /** Agents that were asked for, but whose machines are down for maintenance. */
  readonly inMaintenance?: readonly NodeName[]
  readonly marathon: ClusterFacts['marathon']
  readonly tasks: TaskFacts
  readonly reason: string
  readonly limits: AgentRolloutLimits
  readonly patience: GateTimeouts
  readonly accepted: readonly AcceptedRisk[]
}

export function buildRollingDcosRestartPlan(options: RollingDcosRestartOptions): DcosPlan {
  const { cluster, allMasters, otherAgents, marathon, tasks, patience } = options
  const masters = sortLeadersLast(options.masters)
  const agents = options.agents.toSorted((a, b) => compareNamesNaturally(a.name, b.name))
  const versions = new Map([...masters, ...agents].map(({ name, version }) => [name, version]))
  const names = [...versions.keys()].toSorted(compareNamesNaturally)
  const work = (role: NodeRole): PerNodeRolloutOperation => ({
    step: node => step('restart', `Restart ${node}`, { do: 'restart-node', node, role }),
    version: node => versions.get(node) ?? '',
    reinstalls: false,
  })
  // Don't require the chosen agents to be active: being inactive may be the reason for the restart.
  const activeBefore = agents.every(({ standing }) => standing !== 'not active')
    ? 'all-known'
    : otherAgents.map(({ name }) => name)
  return {
    format: 1,
    runbook: 'restart-nodes',
    lock: masters.length > 0 ? chooseLockModeByMasterCount(allMasters) : 'changing',
    onFailure: 'pause',
    cluster,
    title:
      names.length === 0
        ? `Restart nothing on ${cluster.name}: Mesos lists no agents`
        : `Restart DC/OS on ${collapseNameRanges(names).join(', ')} of ${cluster.name}`,
    ...summarizeEndingTasks(tasks),
    notes: omitFalse(
      `Reason: ${options.reason}`,
      ...(masters.length > 0 ? buildMasterOrderNotes(masters, allMasters.length === 1, 'restarted') : []),
      agents.length > 0 &&
        `${tasks.ending.length === 0 ? 'The' : 'All other'} tasks keep running while the agent below them restarts.`,
      ...buildDeactivatedAgentNotes(agents, 'restarted'),
      ...buildMaintenanceNotes(options.inMaintenance),
    ),
    accepted: options.accepted,
    stages: nonEmptyStages(
      stage(
        'preflight',
        'Check that the cluster is healthy',
        clusterHealthyGates(allMasters, activeBefore, patience.cluster),
      ),
      stage('masters', 'Restart the masters one at a time, leaders last', [
        buildMasterRollout(
          allMasters,
          masters.map(({ name }) => name),
          activeBefore,
          work('master'),
          patience,
        ),
      ]),
      stage('agents', 'Restart the agents', [
        buildAgentRollout(agents, marathon.apps, tasks, work('agent'), options.limits, patience),
      ]),
      stage('after', 'Compare with the cluster before the restart', [
        // When masters restart, every agent has to find a new leader, so compare all agents.
        masters.length > 0
          ? healthyAsBeforeGate([...agents, ...otherAgents], marathon, patience.cluster)
          : healthyAsBeforeGate(agents, marathon, patience.cluster, { otherAgents }),
        tasksKeptGate(
          'No framework has lost a task',
          masters.length > 0 ? [...agents, ...otherAgents] : agents,
          tasks,
          patience.cluster,
        ),
      ]),
    ),
  }
}
