// Every health check, in the order in which they are shown.

import type { ClusterFile } from '../../cluster/config/schema.ts'
import type { HealthCheck } from '../health-check.ts'
import { hostsAnswer, stepsRun } from '../on-hosts.ts'
import { backupChecks } from './backups.ts'
import { basicChecks } from './basic.ts'
import { ensembleChecks } from './ensemble.ts'
import { hostChecks, mastersClose } from './hosts.ts'
import { marathonChecks } from './marathon.ts'
import { frameworksConnected, mastersStay, mesosQuorum, numberOfMasters, overlayRecovered } from './masters.ts'
import { mesosAgents } from './mesos-agents.ts'
import { sameDataCheck, sameTreesCheck } from './same-data.ts'
import { securityChecks } from './security.ts'
import { storeChecks } from './stores.ts'
import { trends } from './trends.ts'
import { upkeep } from './upkeep.ts'
import { znodeSize, zookeeperInSync, zookeeperLoad } from './zookeeper-load.ts'

export const healthChecks: readonly HealthCheck[] = [
  ...basicChecks,
  sameDataCheck,
  sameTreesCheck,
  numberOfMasters,
  hostsAnswer,
  stepsRun,
  ...hostChecks,
  mastersClose,
  ...upkeep,
  zookeeperInSync,
  ...zookeeperLoad,
  znodeSize,
  mesosQuorum,
  mastersStay,
  overlayRecovered,
  frameworksConnected,
  ...mesosAgents,
  ...marathonChecks,
  ...backupChecks,
  ...storeChecks,
  ...securityChecks,
  ...trends,
]

const ofAnyBackup = backupChecks.filter(({ id }) => !['backup-complete', 'replicated-logs-whole'].includes(id))

export const checksFor = (kind: ClusterFile['kind']): readonly HealthCheck[] =>
  kind === 'zookeeper'
    ? [...ensembleChecks, sameDataCheck, sameTreesCheck, znodeSize, ...ofAnyBackup, ...storeChecks]
    : healthChecks
