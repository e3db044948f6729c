// Rehearses an upgrade: runs its preparations on every node without stopping anything.
import type { PinnedUpgradeScript } from '../src/plan/actions.ts'
import { lane, nonEmptyStages, rolling, stage, step } from '../src/plan/builders.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import type { GateTiming, NodeName } from '../src/plan/types.ts'
import { nodesInParallel } from './common.ts'
import { agentCanStartGate, storeWritableGate } from './gates.ts'
import { rehearseTasksGate, toUpgradeTarget } from './tasks.ts'
import { readyForUpgradeGates } from './upgrade.ts'

export interface UpgradeRehearsalOptions {
  readonly cluster: DcosPlan['cluster']
  readonly masters: readonly NodeName[]
  readonly agents: readonly NodeName[]
  readonly script: PinnedUpgradeScript
  readonly store: string
  readonly notes: readonly string[]
  readonly acceptsTaskLoss?: boolean
}

export const singleAttempt: GateTiming = { within: 0, every: 1, steady: 0 }

/**
 * The most nodes that are rehearsed at once. Each needs a second login, and a jump host's sshd starts dropping logins
 * at 10 concurrent ones (MaxStartups).
 */
export const maxNodesAtOnce = 8

export function buildUpgradeRehearsalPlan(options: UpgradeRehearsalOptions): DcosPlan {
  const { cluster, masters, agents, script, store, notes, acceptsTaskLoss = false } = options
  const rehearse = (node: NodeName) => step('rehearse', `Rehearse ${node}`, { do: 'rehearse-node', node, script })
  const target = toUpgradeTarget(script.to, script.packages)
  const lanes = [
    ...masters.map(node => lane(node, [rehearse(node)])),
    ...agents.map(node =>
      lane(node, [
        rehearse(node),
        agentCanStartGate(node, script.to, true, singleAttempt),
        ...(acceptsTaskLoss ? [] : [rehearseTasksGate(node, target, singleAttempt)]),
      ]),
    ),
  ]
  return {
    format: 1,
    runbook: 'rehearse-upgrade',
    lock: 'changing',
    onFailure: 'end',
    keepGoing: true,
    cluster,
    title: `Rehearse the upgrade of ${cluster.name} from ${script.from} to ${script.to}`,
    notes,
    accepted: [],
    stages: nonEmptyStages(
      stage('cluster', 'Check the cluster and the store', [
        ...readyForUpgradeGates(masters, singleAttempt),
        storeWritableGate(store, singleAttempt),
      ]),
      stage('nodes', 'Run a step on every node that stops and installs nothing', [
        rolling('nodes', 'Nodes', nodesInParallel(maxNodesAtOnce, lanes.length, singleAttempt), lanes),
      ]),
    ),
  }
}
