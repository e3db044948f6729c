// Restores a subtree of ZooKeeper while it runs.

import type { SubtreeRestore } from '../src/plan/actions/restore.ts'
import { gate, nonEmptyStages, stage, step } from '../src/plan/builders.ts'
import type { StoppedApplication } from '../src/plan/checks.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import { type Note, toPlanNotes } from '../src/plan/notes.ts'
import type { AcceptedRisk, GateTiming, NodeName } from '../src/plan/types.ts'
import type { VolumeGuard } from '../src/plan/volumes.ts'
import { resumablePlanFields } from './common.ts'
import { applicationsStoppedGates, zookeeperQuorumGate } from './gates.ts'
import { keepVolumesParts } from './volumes.ts'

export interface ClusterAndMasterNames {
  readonly cluster: DcosPlan['cluster']
  readonly masters: readonly NodeName[]
}

export function buildRestoreSubtreePlan(
  { cluster, masters }: ClusterAndMasterNames,
  subtreeRestoreParams: SubtreeRestore,
  previewNotes: readonly Note[],
  acceptedRisks: readonly AcceptedRisk[],
  timing: GateTiming,
  stoppedClientApps: readonly StoppedApplication[] = [],
  volumes?: VolumeGuard,
): DcosPlan {
  const { path, into, source } = subtreeRestoreParams
  const restoredPathText = into === path ? path : `${path} into ${into}`
  return {
    ...resumablePlanFields('restore', cluster),
    title: `Restore ${restoredPathText} of ${cluster.name} from ${source.backup}`,
    notes: toPlanNotes(previewNotes),
    accepted: acceptedRisks,
    stages: nonEmptyStages(
      stage('preflight', 'Check that ZooKeeper has a quorum', [zookeeperQuorumGate(masters, timing)]),
      stage('subtree', 'Restore the subtree', [
        ...keepVolumesParts(volumes, timing),
        ...applicationsStoppedGates(stoppedClientApps, timing),
        step('restore', `Restore ${restoredPathText}`, { do: 'restore-subtree', ...subtreeRestoreParams }),
        gate('as-backup', `${into} matches the backup`, { ask: 'subtree-as-backup', ...subtreeRestoreParams }, timing),
      ]),
    ),
  }
}
