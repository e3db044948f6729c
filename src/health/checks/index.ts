// Every health check, in the order in which they are shown.

import {
  type HasClusterKind,
  keepItemsSupportedByCluster,
  markAllAsRequiringFeature,
  type WithRequiredClusterFeature,
} from '../../plan/facts/cluster-kind.ts'
import type { HealthCheck } from '../checklist/health-check.ts'
import {
  canLogInToNodesHealthCheck,
  canRunStepsOnNodesHealthCheck,
  survivesRebootHealthCheck,
} from '../checklist/host-checks.ts'
import { backupPossibleHealthCheck, restoreFinishedHealthCheck } from './backup-possible.ts'
import { backupHealthChecks } from './backups.ts'
import { quickHealthChecks } from './default-checks.ts'
import { electionHealthChecks } from './election.ts'
import { oneReleaseHealthCheck } from './ensemble.ts'
import { groupByHasNumberHealthCheck } from './group-by.ts'
import { hostHealthChecks, masterLatencyHealthCheck } from './hosts.ts'
import { lossHealthChecks } from './losses.ts'
import { maintenanceHealthChecks } from './maintenance.ts'
import { marathonHealthChecks } from './marathon.ts'
import {
  frameworksConnectedHealthCheck,
  masterCountHealthCheck,
  masterRestartsHealthCheck,
  mesosQuorumHealthCheck,
  overlayLogRecoveredHealthCheck,
} from './masters.ts'
import { agentHealthChecks } from './mesos-agents.ts'
import { nextReleaseHealthCheck } from './next-release.ts'
import { compareEveryZnodeHealthCheck } from './same-data.ts'
import { securityHealthChecks } from './security.ts'
import { backupStoreHealthChecks } from './stores.ts'
import { trendHealthChecks } from './trends.ts'
import { volumesKnownHealthCheck } from './volumes.ts'
import { znodeSizeHealthCheck } from './znode-size.ts'
import { zookeeperInSyncHealthCheck, zookeeperLoadHealthChecks } from './zookeeper-load.ts'
import { zookeeperSecurityHealthCheck } from './zookeeper-security.ts'

const allHealthChecks: readonly WithRequiredClusterFeature<HealthCheck>[] = [
  ...quickHealthChecks,
  ...electionHealthChecks,
  { ...volumesKnownHealthCheck, needs: 'mesos' },
  { ...groupByHasNumberHealthCheck, needs: 'marathon' },
  ...markAllAsRequiringFeature('plain-zookeeper', [
    backupPossibleHealthCheck,
    restoreFinishedHealthCheck,
    zookeeperSecurityHealthCheck,
  ]),
  { ...compareEveryZnodeHealthCheck, needs: 'shell' },
  ...markAllAsRequiringFeature('dcos', [
    masterCountHealthCheck,
    canLogInToNodesHealthCheck,
    canRunStepsOnNodesHealthCheck,
    ...hostHealthChecks,
    masterLatencyHealthCheck,
    ...maintenanceHealthChecks,
    zookeeperInSyncHealthCheck,
    ...zookeeperLoadHealthChecks,
  ]),
  { ...nextReleaseHealthCheck, needs: 'member-hosts' },
  { ...oneReleaseHealthCheck, needs: 'member-hosts' },
  { ...survivesRebootHealthCheck, needs: 'shell' },
  znodeSizeHealthCheck,
  ...markAllAsRequiringFeature('mesos', [
    mesosQuorumHealthCheck,
    masterRestartsHealthCheck,
    overlayLogRecoveredHealthCheck,
    frameworksConnectedHealthCheck,
    ...agentHealthChecks,
  ]),
  ...markAllAsRequiringFeature('marathon', marathonHealthChecks),
  ...backupHealthChecks,
  ...lossHealthChecks,
  ...backupStoreHealthChecks,
  ...markAllAsRequiringFeature('dcos', [...securityHealthChecks, ...trendHealthChecks]),
]

export const getHealthChecksForClusterKind = (clusterKind: HasClusterKind['kind']): readonly HealthCheck[] =>
  keepItemsSupportedByCluster({ kind: clusterKind }, allHealthChecks)
