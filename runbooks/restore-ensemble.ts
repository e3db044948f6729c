// Restores a whole ZooKeeper ensemble, on every member or on none. The members may differ from those in the backup.
import type { Action } from '../src/plan/actions.ts'
import { gate, nonEmptyStages, stage, step } from '../src/plan/builders.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import type { NodeName, Step } from '../src/plan/types.ts'
import { applicationsStoppedGates, zookeeperQuorumGate } from './gates.ts'
import {
  buildCommonZookeeperRestoreFields,
  buildStopReplaceDataStartBlock,
  type RestoreZookeeperOptions,
  restoredDataServedGate,
} from './restore-zookeeper.ts'

export interface RestoreEnsembleOptions extends Omit<RestoreZookeeperOptions, 'version'> {
  readonly withoutUnit: readonly NodeName[]
}

export const installZookeeperUnitStep = (node: NodeName): Step<Action> =>
  step(`unit-${node}`, `Give ZooKeeper on ${node} a systemd unit`, { do: 'give-zookeeper-unit', node })

export function buildRestoreEnsemblePlan(options: RestoreEnsembleOptions): DcosPlan {
  const { masters: members, room, patience, lay, withoutUnit } = options
  return {
    ...buildCommonZookeeperRestoreFields(options),
    runbook: 'restore-ensemble',
    stages: nonEmptyStages(
      stage('preflight', 'Check that every member is ready', [
        gate(
          'ready',
          'Every member is reachable, can be stopped and started, and has enough disk space',
          { ask: 'members-ready', members, room },
          patience.cluster,
        ),
      ]),
      stage('lay', 'Copy the restored data to every member', [
        step('image', 'Copy the same data to every member', lay),
        ...withoutUnit.map(installZookeeperUnitStep),
      ]),
      stage('swap', 'Stop ZooKeeper and switch to the restored data', [
        ...applicationsStoppedGates(options.stopped ?? [], patience.cluster),
        buildStopReplaceDataStartBlock('zookeeper', 'ZooKeeper', options),
      ]),
      stage('after', 'Check the restored ensemble', [
        zookeeperQuorumGate(members, patience.master),
        restoredDataServedGate(options),
      ]),
    ),
  }
}
