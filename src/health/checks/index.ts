// Every health check, in the order in which they are shown.

import type { ClusterFile } from '../../cluster/config/schema.ts'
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

export const healthChecks: readonly HealthCheck[] = [
  ...basicHealthChecks,
  sameDataHealthCheck,
  sameZnodesHealthCheck,
  masterCountHealthCheck,
  hostsAnswerHealthCheck,
  stepsRunHealthCheck,
  ...hostHealthChecks,
  masterLatencyHealthCheck,
  ...maintenanceHealthChecks,
  zookeeperInSyncHealthCheck,
  ...zookeeperLoadHealthChecks,
  znodeSizeHealthCheck,
  mesosQuorumHealthCheck,
  masterRestartsHealthCheck,
  overlayRecoveredHealthCheck,
  frameworksConnectedHealthCheck,
  ...agentHealthChecks,
  ...marathonHealthChecks,
  ...backupHealthChecks,
  ...storeHealthChecks,
  ...securityHealthChecks,
  ...trendHealthChecks,
]

const commonBackupChecks = backupHealthChecks.filter(
  ({ id }) => !['backup-complete', 'replicated-logs-whole'].includes(id),
)

export const getHealthChecks = (kind: ClusterFile['kind']): readonly HealthCheck[] =>
  kind === 'zookeeper'
    ? [
        ...ensembleHealthChecks,
        sameDataHealthCheck,
        sameZnodesHealthCheck,
        znodeSizeHealthCheck,
        ...commonBackupChecks,
        ...storeHealthChecks,
      ]
    : healthChecks
