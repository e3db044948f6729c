// Rebuilds ZooKeeper on one master or member, which starts empty and copies from the others.

import { formatFullList } from '../src/base/text/format.ts'
import type { Action } from '../src/plan/actions.ts'
import { forbidOverride, gate, nonEmptyStages, stage, step } from '../src/plan/builders.ts'
import type { Check } from '../src/plan/checks.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import { type Note, toPlanNotes } from '../src/plan/notes.ts'
import type { RunbookName } from '../src/plan/runbooks.ts'
import type { Gate, Step } from '../src/plan/types.ts'
import { resumablePlanFields } from './common.ts'
import { filesCompleteGate, memberSyncedGate, registrarRecoveredGate } from './gates.ts'
import {
  buildStopReplaceDataStartBlock,
  emptyTrialStage,
  installZookeeperUnitStep,
  type ReplaceMasterDataOptions,
  readyForSwapGate,
  servicesCanStartGate,
} from './restore-zookeeper.ts'

export interface RebuildZookeeperOptions extends Omit<ReplaceMasterDataOptions, 'masters'> {
  readonly node: string
  /** The masters that the rebuilt node copies its data from. */
  readonly sourceNodes: readonly string[]
}

export function buildMasterZookeeperRebuildPlan(options: RebuildZookeeperOptions): DcosPlan {
  const { node, sourceNodes, timeouts } = options
  return buildRebuildPlan(options, {
    runbook: 'rebuild-zookeeper',
    nodeNoun: 'master',
    gates: [
      registrarRecoveredGate('Mesos: the other masters have their registrar logs', sourceNodes, timeouts.cluster),
      readyForSwapGate('zookeeper', { ...options, masters: [node] }, `${node} is reachable and has enough disk space`),
      servicesCanStartGate('zookeeper', { masters: [node], timeouts }),
    ],
    prepareSteps: [],
  })
}

type CommonOptions = Omit<RebuildZookeeperOptions, 'version'>

export function buildEnsembleMemberRebuildPlan(options: CommonOptions & { readonly hasNoUnit: boolean }): DcosPlan {
  const { node, minKib, timeouts, hasNoUnit } = options
  return buildRebuildPlan(options, {
    runbook: 'rebuild-member',
    nodeNoun: 'member',
    gates: [
      gate(
        'ready',
        `${node} is reachable, can be stopped and started, and has enough disk space`,
        { type: 'members-ready', members: [node], room: minKib },
        timeouts.cluster,
      ),
    ],
    prepareSteps: hasNoUnit ? [installZookeeperUnitStep(node)] : [],
  })
}

/** For a server that can't be rebuilt from others, and has a part of its tree only in its memory. */
export const buildWriteSnapshotPlan = (
  cluster: DcosPlan['cluster'],
  node: string,
  notes: readonly Note[],
): DcosPlan => ({
  ...resumablePlanFields('write-snapshot', cluster),
  notes: toPlanNotes(notes),
  accepted: [],
  title: `Have ZooKeeper on ${node} in ${cluster.name} write its tree to disk`,
  stages: nonEmptyStages(
    stage('snapshot', 'Write a snapshot', [
      step('write', `Have ${node} write a snapshot`, { type: 'write-snapshot', node }),
      filesCompleteGate([node]),
    ]),
  ),
})

/** The parts of the plan that differ between DC/OS and a standalone ensemble. */
interface KindSpecifics {
  readonly runbook: RunbookName
  readonly nodeNoun: 'master' | 'member'
  readonly gates: readonly Gate<Check>[]
  readonly prepareSteps: readonly Step<Action>[]
}

function buildRebuildPlan(options: CommonOptions, { runbook, nodeNoun, gates, prepareSteps }: KindSpecifics): DcosPlan {
  const { cluster, node, sourceNodes, minKib, notes, accepted, timeouts } = options
  const rebuiltNodeAsList = [node]
  const sourceNodeNamesText = formatFullList(sourceNodes)
  const buildOthersInSyncGate = (gateId: string) =>
    forbidOverride(
      `${node} starts with nothing, so writes that only ${node} has would be lost`,
      gate(
        gateId,
        `ZooKeeper is healthy and in sync on ${sourceNodeNamesText}`,
        { type: 'others-can-fill', node, others: sourceNodes },
        timeouts.cluster,
      ),
    )
  const swapBlock = buildStopReplaceDataStartBlock('zookeeper', 'ZooKeeper', { masters: rebuiltNodeAsList, timeouts })
  return {
    ...resumablePlanFields(runbook, cluster),
    notes: toPlanNotes(notes),
    accepted,
    title: `Rebuild ZooKeeper on ${node} in ${cluster.name} from ${sourceNodeNamesText}`,
    stages: nonEmptyStages(
      stage('preflight', `Check that the other ${nodeNoun}s can do without ${node}`, [
        buildOthersInSyncGate('others-can-fill'),
        ...gates,
      ]),
      ...(runbook === 'rebuild-member' ? [emptyTrialStage(rebuiltNodeAsList)] : []),
      stage('lay', 'Prepare an empty data folder', [
        step('empty', `Prepare an empty data folder on ${node}`, { type: 'stage-empty-zookeeper', node, room: minKib }),
        ...prepareSteps,
      ]),
      stage('swap', `Stop ZooKeeper on ${node} and switch to the empty folder`, [
        // Check the other servers again after ZooKeeper has stopped: they must have everything that this node wrote
        // until then.
        { ...swapBlock, parts: [buildOthersInSyncGate('swap/others-can-fill'), ...swapBlock.parts] },
      ]),
      stage('after', `Check that ${node} has the data of the others`, [
        memberSyncedGate(`${node} follows the leader and is in sync`, node, sourceNodes, timeouts.master),
      ]),
    ),
  }
}
