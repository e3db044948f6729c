// Builds the plan that restarts DC/OS on nodes, with an upgrade's order, checks and limits.

import type { Role } from '../src/plan/actions.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import type { AgentFacts, Facts, MasterFacts } from '../src/plan/facts/facts.ts'
import { byRank, compareNames } from '../src/plan/facts/ranks.ts'
import { ranges } from '../src/plan/ranges.ts'
import type { Acceptance, NodeName } from '../src/plan/types.ts'
import { notes, stage, stages, step } from '../src/plan/words.ts'
import { asBefore, type RegisteredAgent } from './gates.ts'
import {
  type AgentLimits,
  agentsInTurn,
  clusterIsHealthy,
  lockFor,
  mastersInTurn,
  type Waits,
  type Work,
} from './node-by-node.ts'
import { noteOfDeactivated, notesOfOrder } from './upgrade-notes.ts'

/** A node that is to be restarted, with the version that it runs. */
type Chosen<N> = N & { readonly version: string }

export interface RestartOptions {
  readonly cluster: Facts['cluster']
  /** All masters of the cluster. */
  readonly allMasters: readonly NodeName[]
  readonly masters: readonly Chosen<MasterFacts>[]
  readonly agents: readonly Chosen<AgentFacts>[]
  /** Every other agent that Mesos lists. */
  readonly otherAgents: readonly RegisteredAgent[]
  readonly marathon: Facts['marathon']
  readonly reason: string
  readonly limits: AgentLimits
  readonly patience: Waits
  readonly accepted: readonly Acceptance[]
}

export function restart(options: RestartOptions): DcosPlan {
  const { cluster, allMasters, otherAgents, marathon, patience } = options
  const masters = byRank(options.masters)
  const agents = options.agents.toSorted((a, b) => compareNames(a.name, b.name))
  const versions = new Map([...masters, ...agents].map(({ name, version }) => [name, version]))
  const names = [...versions.keys()].toSorted(compareNames)
  const work = (role: Role): Work => ({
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
    lock: masters.length > 0 ? lockFor(allMasters) : 'changing',
    onFailure: 'pause',
    cluster,
    title:
      names.length === 0
        ? `Restart nothing on ${cluster.name}: Mesos lists no agents`
        : `Restart DC/OS on ${ranges(names).join(', ')} of ${cluster.name}`,
    notes: notes(
      `Reason: ${options.reason}`,
      ...(masters.length > 0 ? notesOfOrder(masters, allMasters.length === 1, 'restarted') : []),
      agents.length > 0 && 'Tasks keep running while the agent below them restarts.',
      ...noteOfDeactivated(agents, 'restarted'),
    ),
    accepted: options.accepted,
    stages: stages(
      stage('preflight', 'Check that the cluster is healthy', [
        ...clusterIsHealthy(allMasters, activeBefore, patience.cluster),
      ]),
      stage('masters', 'Restart the masters one at a time, leaders last', [
        mastersInTurn(
          allMasters,
          masters.map(({ name }) => name),
          activeBefore,
          work('master'),
          patience,
        ),
      ]),
      stage('agents', 'Restart the agents', [
        agentsInTurn(agents, marathon.apps, work('agent'), options.limits, patience),
      ]),
      stage('after', 'Compare with the cluster before the restart', [
        // When masters restart, every agent has to find a new leader, so compare all agents.
        masters.length > 0
          ? asBefore([...agents, ...otherAgents], marathon, patience.cluster)
          : asBefore(agents, marathon, patience.cluster, { otherAgents }),
      ]),
    ),
  }
}
