// Restores Mesos' replicated logs on all masters, or rebuilds those of one master.

import type { ActionOf } from '../src/plan/actions.ts'
import { forbidOverride, gate, nonEmptyStages, stage, step } from '../src/plan/builders.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import { toPlanNotes } from '../src/plan/notes.ts'
import {
  mesosHealthyGates,
  oneMesosLeaderGate,
  overlaySubnetsGate,
  registrarRecoveredGate,
  zookeeperQuorumGate,
} from './gates.ts'
import {
  buildStopReplaceDataStartBlock,
  type ReplaceMasterDataOptions,
  readyForSwapGate,
  servicesCanStartGate,
} from './restore-zookeeper.ts'

export interface RestoreReplicatedLogsOptions extends ReplaceMasterDataOptions {
  readonly stageAction: ActionOf<'stage-log-image'>
}

export function buildRestoreReplicatedLogsPlan(options: RestoreReplicatedLogsOptions): DcosPlan {
  const { cluster, masters, timeouts, stageAction } = options
  return {
    ...commonPlanFields(options),
    runbook: 'restore-replicated-log',
    title: `Restore the replicated logs of ${cluster.name} from ${stageAction.source?.backup ?? 'nothing'}`,
    stages: nonEmptyStages(
      stage('preflight', 'Check that every master is ready', [
        readyForSwapGate('replicated-log', options),
        zookeeperQuorumGate(masters, timeouts.cluster),
        servicesCanStartGate('replicated-log', options),
      ]),
      stage('lay', 'Copy the restored logs to every master', [
        step('image', 'Copy the same logs to every master', stageAction),
      ]),
      stage('swap', 'Stop the Mesos masters and switch to the restored logs', [
        buildStopReplaceDataStartBlock('replicated-log', 'the Mesos masters', options),
      ]),
      stage('after', 'Check the restored cluster', [
        restoredGate(options),
        ...mesosHealthyGates(masters, 'all-known', timeouts.master),
        overlaySubnetsGate(timeouts.cluster),
      ]),
    ),
  }
}

/** Returns the plan that empties one master's replicated logs, so that it copies them from `sourceNodes`. */
export function buildRebuildReplicatedLogsPlan(
  options: RestoreReplicatedLogsOptions & { readonly sourceNodes: readonly string[] },
): DcosPlan {
  const { cluster, masters, timeouts, stageAction, sourceNodes } = options
  const [rebuiltMasterName = ''] = masters
  return {
    ...commonPlanFields(options),
    runbook: 'empty-replicated-log',
    title: `Rebuild the replicated logs of ${rebuiltMasterName} in ${cluster.name} from ${sourceNodes.join(', ')}`,
    stages: nonEmptyStages(
      stage('preflight', 'Check that the other masters have complete logs', [
        readyForSwapGate('replicated-log', options),
        forbidOverride(
          'without the logs of the other masters, the registry would start empty',
          registrarRecoveredGate('The other masters have their logs', sourceNodes, timeouts.cluster),
        ),
      ]),
      stage('lay', 'Prepare empty logs', [step('image', `Prepare empty logs on ${rebuiltMasterName}`, stageAction)]),
      stage('swap', `Stop the Mesos master on ${rebuiltMasterName} and switch to the empty logs`, [
        buildStopReplaceDataStartBlock('replicated-log', 'the Mesos master', options),
      ]),
      stage('after', `Check that ${rebuiltMasterName} has caught up`, [
        registrarRecoveredGate(`${rebuiltMasterName} has recovered its registrar log`, masters, timeouts.master),
        oneMesosLeaderGate([...sourceNodes, rebuiltMasterName].toSorted(), timeouts.master),
      ]),
    ),
  }
}

const commonPlanFields = ({ cluster, notes, accepted }: RestoreReplicatedLogsOptions) =>
  ({ format: 1, lock: 'changing', onFailure: 'pause', cluster, notes: toPlanNotes(notes), accepted }) as const

const restoredGate = ({ masters, stageAction, timeouts }: RestoreReplicatedLogsOptions) =>
  gate(
    'restored',
    'Every master has the restored logs',
    {
      type: 'restored-data-serves',
      what: 'replicated-log',
      masters,
      image: stageAction.source?.sha256 ?? 'empty',
      sample: [],
    },
    timeouts.cluster,
  )
