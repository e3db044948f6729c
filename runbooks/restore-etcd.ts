// Restores etcd, on every master or on none.

import type { PinnedBackupObject } from '../src/plan/actions/backup.ts'
import type { Action, ActionOf } from '../src/plan/actions.ts'
import { gate, nonEmptyStages, stage, step } from '../src/plan/builders.ts'
import type { Check } from '../src/plan/checks.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import { toPlanNotes } from '../src/plan/notes.ts'
import type { Gate, GateTiming, Stage } from '../src/plan/types.ts'
import { resumablePlanFields } from './common.ts'
import { zookeeperQuorumGate } from './gates.ts'
import {
  buildStopReplaceDataStartBlock,
  type ReplaceMasterDataOptions,
  readyForSwapGate,
  servicesCanStartGate,
} from './restore-zookeeper.ts'

export interface RestoreEtcdOptions extends ReplaceMasterDataOptions {
  readonly stageAction: ActionOf<'stage-etcd-image'>
}

export function buildRestoreEtcdPlan(options: RestoreEtcdOptions): DcosPlan {
  const { cluster, masters, timeouts, stageAction, notes, accepted } = options
  return {
    ...resumablePlanFields('restore-etcd', cluster),
    title: `Restore etcd of ${cluster.name} from ${stageAction.source.backup}`,
    notes: toPlanNotes(notes),
    accepted,
    stages: nonEmptyStages(
      stage('preflight', 'Check that every master is ready', [
        readyForSwapGate('etcd', options),
        // The unit of etcd does not start without ZooKeeper. The health of etcd itself is not required.
        zookeeperQuorumGate(masters, timeouts.cluster),
        servicesCanStartGate('etcd', options),
      ]),
      stage('lay', 'Prepare the restored data on every master', [
        step('image', 'Build a new member from the snapshot on every master', stageAction),
      ]),
      stage('swap', 'Stop etcd and switch to the restored data', [
        buildStopReplaceDataStartBlock('etcd', 'etcd', options),
      ]),
      stage('after', 'Check the restored cluster', [etcdRestoredGate(masters, timeouts.master)]),
      buildCalicoStage(masters, stageAction.source, timeouts.master),
    ),
  }
}

export const etcdRestoredGate = (masters: readonly string[], timing: GateTiming): Gate<Check> =>
  gate(
    'etcd-restored',
    'etcd is one healthy cluster with the restored keys',
    { type: 'etcd-restored', masters },
    timing,
  )

/**
 * Calico watches etcd from every node, and misses changes once the revision has gone back.
 * @param source the backup's etcd, if it has one
 */
export function buildCalicoStage(
  [node = '']: readonly string[],
  source: PinnedBackupObject | undefined,
  timing: GateTiming,
): Stage<Action, Check> {
  return stage('calico', 'Restart Calico, and bring its Docker network back', [
    ...(source
      ? [step('v2-keys', "Restore the keys of etcd's v2 API", { type: 'restore-etcd-v2-keys', node, source } as const)]
      : []),
    step('restart', 'Restart Calico on all masters and agents', { type: 'restart-calico', node }),
    gate('network', 'Docker has its Calico network', { type: 'calico-network', node }, timing),
  ])
}
