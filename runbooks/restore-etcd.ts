// Restores etcd, on every master or on none.
import type { ActionOf } from '../src/plan/actions.ts'
import { gate, nonEmptyStages, stage, step } from '../src/plan/builders.ts'
import type { Check } from '../src/plan/checks.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import type { Gate, GateTiming } from '../src/plan/types.ts'
import { zookeeperQuorumGate } from './gates.ts'
import { buildStopReplaceDataStartBlock, type ReplaceMasterDataOptions } from './restore-zookeeper.ts'

export interface RestoreEtcdOptions extends ReplaceMasterDataOptions {
  readonly lay: ActionOf<'lay-etcd-image'>
}

export function buildRestoreEtcdPlan(options: RestoreEtcdOptions): DcosPlan {
  const { cluster, masters, version, room, patience, lay, notes, accepted } = options
  return {
    format: 1,
    runbook: 'restore-etcd',
    lock: 'changing',
    onFailure: 'pause',
    cluster,
    title: `Restore etcd of ${cluster.name} from ${lay.source.backup}`,
    notes,
    reportNotes: restartCalicoNotes,
    accepted,
    stages: nonEmptyStages(
      stage('preflight', 'Check that every master is ready', [
        gate(
          'ready',
          `Reachable, on DC/OS ${version}, with enough disk space: ${masters.join(', ')}`,
          { ask: 'ready-for-swap', what: 'etcd', masters, version, room },
          patience.cluster,
        ),
        // The unit of etcd does not start without ZooKeeper. The health of etcd itself is not required.
        zookeeperQuorumGate(masters, patience.cluster),
      ]),
      stage('lay', 'Prepare the restored data on every master', [
        step('image', 'Build a new member from the snapshot on every master', lay),
      ]),
      stage('swap', 'Stop etcd and switch to the restored data', [
        buildStopReplaceDataStartBlock('etcd', 'etcd', options),
      ]),
      stage('after', 'Check the restored cluster', [etcdRestoredGate(masters, patience.master)]),
    ),
  }
}

export const etcdRestoredGate = (masters: readonly string[], patience: GateTiming): Gate<Check> =>
  gate(
    'etcd-restored',
    'etcd is one healthy cluster with the restored keys',
    { ask: 'etcd-restored', masters },
    patience,
  )

/** Calico runs on every node and watches etcd (dcos/dcos packages/calico). `try-restart` skips stopped units. */
export const buildRestartCalicoCommand = (nodes: 'masters' | 'agents'): string =>
  `dcosctl node exec --${nodes} --sudo -- systemctl try-restart dcos-calico-felix dcos-calico-confd dcos-calico-libnetwork-plugin`

const restartCalicoNotes: readonly string[] = [
  'Once etcd is restored, restart Calico, which watches it.',
  `On the masters:  ${buildRestartCalicoCommand('masters')}`,
  `On the agents:  ${buildRestartCalicoCommand('agents')}`,
]
