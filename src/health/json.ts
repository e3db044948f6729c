// Builds the output of `check --json` and `status --json`, including the field names of 0.1.0 and 0.2.0. Programs read
// it, so fields may be added but never renamed or removed.

import type { HealthCheckResult } from './checklist/health-check.ts'
import { mapQueryFailure, mapQueryResult } from './status/cached-query.ts'
import {
  type ClusterStatus,
  type DiagnosedCause,
  getQueryValueIfAnswered,
  type MesosMasterState,
  type QueryResult,
} from './status/cluster-status.ts'

export const toCheckCommandJson = (
  clusterNameAndId: ClusterStatus['cluster'],
  isHealthy: boolean,
  checkResults: readonly HealthCheckResult[],
  causes: readonly DiagnosedCause[] = [],
) => ({
  cluster: clusterNameAndId,
  healthy: isHealthy,
  well: isHealthy,
  causes,
  checks: checkResults.map(checkResult => ({ ...checkResult, well: checkResult.healthy })),
})

export function toStatusJson(clusterStatus: ClusterStatus) {
  const { masters, apps, lock, backup } = clusterStatus
  const newestBackup = getQueryValueIfAnswered(backup)?.newest
  const newestBackupFields = { backup: newestBackup?.backup, finished: newestBackup?.finished }
  return {
    ...clusterStatus,
    masters: masters.map(masterRow => ({
      ...masterRow,
      mesos: withLegacyLabel(masterRow.mesos),
      marathon: labelRole(masterRow.marathon),
    })),
    apps: 'value' in apps ? { value: { ...apps.value, notWell: apps.value.unhealthy } } : apps,
    claim: lock,
    backup:
      'value' in backup
        ? { value: { ...backup.value, ...newestBackupFields, passedOverCount: backup.value.passedOver.length } }
        : backup,
  }
}

/** Scripts depend on these texts, so don't change them. The page shows the same. */
const roleLabels: Readonly<Record<MesosMasterState, string>> = {
  leading: 'leader',
  'leading-without-quorum': 'leader, no quorum',
  'leading-not-recovered': 'leader, not recovered',
  'elected-not-recovered': 'not recovered',
  standby: 'standby',
  'standby-not-recovered': 'standby, not recovered',
}

const legacyRoleLabels: Readonly<Record<MesosMasterState, string>> = {
  ...roleLabels,
  leading: 'leading',
  'standby-not-recovered': 'standby, registrar log not recovered',
}

export const labelRole = (roleResult: QueryResult<MesosMasterState>): QueryResult<string> =>
  mapQueryResult(roleResult, masterRole => roleLabels[masterRole])

const withLegacyLabel = (roleResult: QueryResult<MesosMasterState>) =>
  'value' in roleResult
    ? { value: roleLabels[roleResult.value], was: legacyRoleLabels[roleResult.value] }
    : mapQueryFailure(roleResult, masterRole => roleLabels[masterRole])
