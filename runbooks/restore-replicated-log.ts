// Restores Mesos' replicated logs on all masters, or rebuilds those of one master.
import type { Action } from '../src/plan/actions.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import { gate, neverOverridden, stage, stages, step } from '../src/plan/words.ts'
import { mesosIsWell, oneMesosLeader, registrarRecovered, zookeeperQuorum } from './gates.ts'
import { type SwapOptions, whileStopped } from './restore-zookeeper.ts'

type Lay = Extract<Action, { do: 'lay-log-image' }>

export interface RestoreLogsOptions extends SwapOptions {
  readonly lay: Lay
}

export function restoreReplicatedLogs(options: RestoreLogsOptions): DcosPlan {
  const { cluster, masters, patience, lay } = options
  return {
    ...common(options),
    runbook: 'restore-replicated-log',
    title: `Restore the replicated logs of ${cluster.name} from ${lay.source?.backup ?? 'nothing'}`,
    stages: stages(
      stage('preflight', 'Check that every master is ready', [
        ready(options),
        zookeeperQuorum(masters, patience.cluster),
      ]),
      stage('lay', 'Copy the restored logs to every master', [
        step('image', 'Copy the same logs to every master', lay),
      ]),
      stage('swap', 'Stop the Mesos masters and switch to the restored logs', [
        whileStopped('replicated-log', 'the Mesos masters', options),
      ]),
      stage('after', 'Check the restored cluster', [
        restored(options),
        ...mesosIsWell(masters, 'all-known', patience.master),
      ]),
    ),
  }
}

/** Returns the plan that empties one master's replicated logs, so that it copies them from `others`. */
export function emptyReplicatedLogs(options: RestoreLogsOptions & { readonly others: readonly string[] }): DcosPlan {
  const { cluster, masters, patience, lay, others } = options
  const [node = ''] = masters
  return {
    ...common(options),
    runbook: 'empty-replicated-log',
    title: `Rebuild the replicated logs of ${node} in ${cluster.name} from ${others.join(', ')}`,
    stages: stages(
      stage('preflight', 'Check that the other masters have complete logs', [
        ready(options),
        neverOverridden(
          'without the logs of the other masters, the registry would start empty',
          registrarRecovered('The other masters have their logs', others, patience.cluster),
        ),
      ]),
      stage('lay', 'Prepare empty logs', [step('image', `Prepare empty logs on ${node}`, lay)]),
      stage('swap', `Stop the Mesos master on ${node} and switch to the empty logs`, [
        whileStopped('replicated-log', 'the Mesos master', options),
      ]),
      stage('after', `Check that ${node} has caught up`, [
        registrarRecovered(`${node} has recovered its registrar log`, masters, patience.master),
        oneMesosLeader([...others, node].toSorted(), patience.master),
      ]),
    ),
  }
}

const common = ({ cluster, notes, accepted }: RestoreLogsOptions) =>
  ({ format: 1, lock: 'changing', onFailure: 'pause', cluster, notes, accepted }) as const

const ready = ({ masters, version, room, patience }: RestoreLogsOptions) =>
  gate(
    'ready',
    `Reachable, on DC/OS ${version}, with enough disk space: ${masters.join(', ')}`,
    { ask: 'ready-for-swap', what: 'replicated-log', masters, version, room },
    patience.cluster,
  )

const restored = ({ masters, lay, patience }: RestoreLogsOptions) =>
  gate(
    'restored',
    'Every master has the restored logs',
    {
      ask: 'restored-data-serves',
      what: 'replicated-log',
      masters,
      image: lay.source?.sha256 ?? 'empty',
      sample: [],
    },
    patience.cluster,
  )
