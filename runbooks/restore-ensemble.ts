// Restores a whole ZooKeeper ensemble, on every member or on none. The members may differ from those in the backup.
import type { Action } from '../src/plan/actions.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import type { NodeName, Step } from '../src/plan/types.ts'
import { gate, stage, stages, step } from '../src/plan/words.ts'
import { zookeeperQuorum } from './gates.ts'
import { type RestoreZookeeperOptions, restoreFrame, servesRestoredData, whileStopped } from './restore-zookeeper.ts'

export interface RestoreEnsembleOptions extends Omit<RestoreZookeeperOptions, 'version'> {
  readonly withoutUnit: readonly NodeName[]
}

export const giveUnit = (node: NodeName): Step<Action> =>
  step(`unit-${node}`, `Give ZooKeeper on ${node} a systemd unit`, { do: 'give-zookeeper-unit', node })

export function restoreEnsemble(options: RestoreEnsembleOptions): DcosPlan {
  const { masters: members, room, patience, lay, withoutUnit } = options
  return {
    ...restoreFrame(options),
    runbook: 'restore-ensemble',
    stages: stages(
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
        ...withoutUnit.map(giveUnit),
      ]),
      stage('swap', 'Stop ZooKeeper and switch to the restored data', [
        whileStopped('zookeeper', 'ZooKeeper', options),
      ]),
      stage('after', 'Check the restored ensemble', [
        zookeeperQuorum(members, patience.master),
        servesRestoredData(options),
      ]),
    ),
  }
}
