// Rebuilds ZooKeeper on one master, which starts empty and copies from the others.
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import { gate, neverOverridden, stage, stages, step } from '../src/plan/words.ts'
import { registrarRecovered } from './gates.ts'
import { type SwapOptions, whileStopped } from './restore-zookeeper.ts'

export interface RebuildOptions extends Omit<SwapOptions, 'masters'> {
  readonly node: string
  /** The masters that it copies from. */
  readonly others: readonly string[]
}

export function rebuildZookeeper(options: RebuildOptions): DcosPlan {
  const { cluster, node, others, version, room, notes, accepted, patience } = options
  const masters = [node]
  const from = others.join(' and ')
  const othersInSync = (id: string) =>
    neverOverridden(
      `${node} starts with nothing, so writes that only ${node} has would be lost`,
      gate(
        id,
        `ZooKeeper is healthy and in sync on ${from}`,
        { ask: 'others-can-fill', node, others },
        patience.cluster,
      ),
    )
  const stopped = whileStopped('zookeeper', 'ZooKeeper', { masters, patience })
  return {
    format: 1,
    runbook: 'rebuild-zookeeper',
    lock: 'changing',
    onFailure: 'pause',
    cluster,
    notes,
    accepted,
    title: `Rebuild ZooKeeper on ${node} in ${cluster.name} from ${from}`,
    stages: stages(
      stage('preflight', `Check that the other masters can do without ${node}`, [
        othersInSync('others-can-fill'),
        registrarRecovered('Mesos: the other masters have their registrar logs', others, patience.cluster),
        gate(
          'ready',
          `${node} is reachable and has enough disk space`,
          { ask: 'ready-for-swap', what: 'zookeeper', masters, version, room },
          patience.cluster,
        ),
      ]),
      stage('lay', 'Prepare an empty data folder', [
        step('empty', `Prepare an empty data folder on ${node}`, { do: 'lay-empty-zookeeper', node, room }),
      ]),
      stage('swap', `Stop ZooKeeper on ${node} and switch to the empty folder`, [
        // The others must have everything that it wrote until it stopped.
        { ...stopped, parts: [othersInSync('swap/others-can-fill'), ...stopped.parts] },
      ]),
      stage('after', `Check that ${node} has the data of the others`, [
        gate(
          'member-is-filled',
          `${node} follows the leader and is in sync`,
          { ask: 'member-is-filled', node, others },
          patience.master,
        ),
      ]),
    ),
  }
}
