// Rehearses an upgrade: runs its preparations on every node without stopping anything.
import type { UpgradeScript } from '../src/plan/actions.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import type { NodeName, TimeLimit } from '../src/plan/types.ts'
import { lane, rolling, stage, stages, step } from '../src/plan/words.ts'
import { attributesKept, hostsReady, storeWritable } from './gates.ts'
import { clusterIsHealthy } from './node-by-node.ts'

export interface Rehearsal {
  readonly cluster: DcosPlan['cluster']
  readonly masters: readonly NodeName[]
  readonly agents: readonly NodeName[]
  readonly script: UpgradeScript
  readonly store: string
  readonly notes: readonly string[]
}

const once: TimeLimit = { within: 0, every: 1, steady: 0 }

/**
 * Each node needs a second login, and a jump host's sshd starts dropping logins at 10 concurrent ones (MaxStartups).
 */
const maxNodesAtOnce = 8

export function rehearseUpgrade({ cluster, masters, agents, script, store, notes }: Rehearsal): DcosPlan {
  const rehearse = (node: NodeName) => step('rehearse', `Rehearse ${node}`, { do: 'rehearse-node', node, script })
  const lanes = [
    ...masters.map(node => lane(node, [rehearse(node)])),
    ...agents.map(node => lane(node, [rehearse(node), attributesKept(node, script.to, true, once)])),
  ]
  const budget = { failures: lanes.length }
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
    stages: stages(
      stage('cluster', 'Check the cluster and the store', [
        ...clusterIsHealthy(masters, 'all-known', once),
        hostsReady(masters, once),
        storeWritable(store, once),
      ]),
      stage('nodes', 'Run a step on every node that stops and installs nothing', [
        rolling(
          'nodes',
          'Nodes',
          { order: 'any', atMost: maxNodesAtOnce, canaries: 0, soak: 0, budget, patience: once },
          lanes,
        ),
      ]),
    ),
  }
}
