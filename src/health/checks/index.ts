// Every health check, in the order in which they are shown.

import { allNeeding, keepSupported, type OfClusterKind, type WithNeeds } from '../../plan/facts/cluster-kind.ts'
import type { HealthCheck } from '../health-check.ts'
import { hostsAnswerHealthCheck, stepsRunHealthCheck } from '../host-checks.ts'
import { backupHealthChecks } from './backups.ts'
import { basicHealthChecks } from './basic.ts'
import { ensembleHealthChecks } from './ensemble.ts'
import { hostHealthChecks, masterLatencyHealthCheck } from './hosts.ts'
import { maintenanceHealthChecks } from './maintenance.ts'
import { marathonHealthChecks } from './marathon.ts'
import {
  frameworksConnectedHealthCheck,
  masterCountHealthCheck,
  masterRestartsHealthCheck,
  mesosQuorumHealthCheck,
  overlayRecoveredHealthCheck,
} from './masters.ts'
import { agentHealthChecks } from './mesos-agents.ts'
import { sameDataHealthCheck, sameZnodesHealthCheck } from './same-data.ts'
import { securityHealthChecks } from './security.ts'
import { storeHealthChecks } from './stores.ts'
import { trendHealthChecks } from './trends.ts'
import { znodeSizeHealthCheck, zookeeperInSyncHealthCheck, zookeeperLoadHealthChecks } from './zookeeper-load.ts'

const allHealthChecks: readonly WithNeeds<HealthCheck>[] = [
  ...allNeeding('plain-zookeeper', ensembleHealthChecks),
  ...allNeeding('dcos', basicHealthChecks),
  sameDataHealthCheck,
  sameZnodesHealthCheck,
  ...allNeeding('dcos', [
    masterCountHealthCheck,
    hostsAnswerHealthCheck,
    stepsRunHealthCheck,
    ...hostHealthChecks,
    masterLatencyHealthCheck,
    ...maintenanceHealthChecks,
    zookeeperInSyncHealthCheck,
    ...zookeeperLoadHealthChecks,
  ]),
  znodeSizeHealthCheck,
  ...allNeeding('mesos', [
    mesosQuorumHealthCheck,
    masterRestartsHealthCheck,
    overlayRecoveredHealthCheck,
    frameworksConnectedHealthCheck,
    ...agentHealthChecks,
  ]),
  ...allNeeding('marathon', marathonHealthChecks),
  ...backupHealthChecks,
  ...storeHealthChecks,
  ...allNeeding('dcos', [...securityHealthChecks, ...trendHealthChecks]),
]

export const getHealthChecks = (kind: OfClusterKind['kind']): readonly HealthCheck[] =>
  keepSupported({ kind }, allHealthChecks)

/** The checks of a DC/OS cluster. */
export const healthChecks = getHealthChecks('dcos')
