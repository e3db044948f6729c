// Builds the backup plan that stops one service on one master at a time while its files are copied, like dcos-zk.

import type { PlannedBackupObject, ServiceStoppedForBackup } from '../src/plan/actions/backup.ts'
import type { Action } from '../src/plan/actions.ts'
import { stoppedServiceLabels } from '../src/plan/backup-objects.ts'
import { nonEmptyStages, omitFalse, stage, step } from '../src/plan/builders.ts'
import type { Check } from '../src/plan/checks.ts'
import type { DcosPlan } from '../src/plan/dcos-plan.ts'
import type { ClusterFactsWithoutAgents } from '../src/plan/facts/facts.ts'
import { type Note, stopNote, toPlanNotes } from '../src/plan/notes.ts'
import type { AcceptedRisk, DuringBlock, GateTiming, NodeName, PlanPart } from '../src/plan/types.ts'
import { type BackupPlanOptions, buildBackupSteps, planBackupObjects } from './backup.ts'
import {
  exhibitorAllServingGate,
  filesCompleteGate,
  oneMesosLeaderGate,
  otherMastersHealthyGate,
  registrarRecoveredGate,
  storeWritableGate,
  zookeeperQuorumGate,
} from './gates.ts'

export interface StopAndCopyBackupOptions extends BackupPlanOptions {
  readonly timing: { readonly cluster: GateTiming; readonly master: GateTiming }
  readonly acceptedRisks: readonly AcceptedRisk[]
}

export function buildStopAndCopyBackupPlan(
  clusterFacts: ClusterFactsWithoutAgents,
  options: StopAndCopyBackupOptions,
): DcosPlan {
  const { timing, acceptedRisks } = options
  const masterNames = clusterFacts.masters.map(({ name }) => name)
  const objects = planBackupObjects(clusterFacts, 'files').map(asStopped)
  const getSourceName = (kind: PlannedBackupObject['what']) => objects.find(object => object.what === kind)?.from ?? ''
  const zookeeperFollowerName = getSourceName('zookeeper-files-stopped')
  const mesosStandbyName = getSourceName('replicated-logs-stopped')
  return {
    format: 1,
    runbook: 'backup',
    lock: 'changing',
    onFailure: 'end',
    cluster: clusterFacts.cluster,
    title: `Back up ${clusterFacts.cluster.name} to ${options.store}, stopping one service at a time`,
    notes: toPlanNotes(
      omitFalse<Note>(
        stopNote(
          `ZooKeeper on ${zookeeperFollowerName} and then the Mesos master on ${mesosStandbyName} are stopped for a few seconds, while their files are copied on the node itself and all other masters are healthy. Each node starts its service again after 5 min, even if dcosctl can't.`,
        ),
        masterNames.length === 1 &&
          stopNote('There is only one master: DC/OS is unavailable meanwhile. Running tasks keep running.'),
      ),
    ),
    accepted: acceptedRisks,
    stages: nonEmptyStages(
      stage('preflight', 'Check that the store is writable', [storeWritableGate(options.store, timing.cluster)]),
      stage('zookeeper', `Stop ZooKeeper on ${zookeeperFollowerName} and copy its files`, [
        filesCompleteGate([zookeeperFollowerName]),
        ...stopAndCopyParts('zookeeper', zookeeperFollowerName, masterNames, timing.cluster),
        exhibitorAllServingGate(masterNames, timing.master),
        zookeeperQuorumGate(masterNames, timing.master),
      ]),
      stage('mesos', `Stop the Mesos master on ${mesosStandbyName} and copy its replicated logs`, [
        ...stopAndCopyParts('mesos-master', mesosStandbyName, masterNames, timing.cluster),
        registrarRecoveredGate('All masters have recovered their registrar log', masterNames, timing.master),
        oneMesosLeaderGate(masterNames, timing.master),
      ]),
      stage(
        'backup',
        'Take the backup',
        buildBackupSteps({ ...options, objects, absent: clusterFacts.holds.absent, method: 'stopped' }, timing.cluster),
      ),
    ),
  }
}

/**
 * Changes a planned backup object to use the files copied while its service was stopped. Only that master has the copy,
 * so there is no fallback source.
 */
function asStopped(backupObject: PlannedBackupObject): PlannedBackupObject {
  const { name, from } = backupObject
  if (backupObject.what === 'zookeeper-files') return { name, from, what: 'zookeeper-files-stopped' }
  if (backupObject.what === 'replicated-logs') return { name, from, what: 'replicated-logs-stopped' }
  return backupObject
}

function stopAndCopyParts(
  service: ServiceStoppedForBackup,
  nodeName: NodeName,
  allMasterNames: readonly NodeName[],
  gateTiming: GateTiming,
): readonly PlanPart<Action, Check>[] {
  const stepIdPrefix = service === 'zookeeper' ? 'zookeeper' : 'mesos'
  const serviceLabel = stoppedServiceLabels[service]
  const stopCopyStartBlock: DuringBlock<Action, Check> = {
    kind: 'during',
    id: `${stepIdPrefix}/down`,
    title: `${serviceLabel} on ${nodeName} is stopped`,
    open: step(`${stepIdPrefix}/copy`, `Stop ${serviceLabel} on ${nodeName}, copy its files, start it again`, {
      type: 'copy-stopped',
      node: nodeName,
      service,
    }),
    parts: [],
    close: step(`${stepIdPrefix}/start`, `Make sure that ${serviceLabel} runs on ${nodeName}`, {
      type: 'start-again',
      node: nodeName,
      service,
    }),
  }
  return [otherMastersHealthyGate(nodeName, allMasterNames, gateTiming), stopCopyStartBlock]
}
