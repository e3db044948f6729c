// Builds the output of `check --json` and `status --json`, including the field names of 0.1.0 and 0.2.0. Programs read
// it, so fields may be added but never renamed or removed.

import { type ClusterStatus, type DiagnosedCause, getQueryValueIfAnswered, type QueryResult } from './cluster-status.ts'
import type { HealthCheckResult } from './health-check.ts'

export const toCheckCommandJson = (
  cluster: ClusterStatus['cluster'],
  healthy: boolean,
  checks: readonly HealthCheckResult[],
  causes: readonly DiagnosedCause[] = [],
) => ({
  cluster,
  healthy,
  well: healthy,
  causes,
  checks: checks.map(check => ({ ...check, well: check.healthy })),
})

export function toStatusJson(status: ClusterStatus) {
  const { masters, apps, lock, backup } = status
  const newest = getQueryValueIfAnswered(backup)?.newest
  const ofNewest = { backup: newest?.backup, finished: newest?.finished }
  return {
    ...status,
    masters: masters.map(master => ({ ...master, mesos: withLegacyState(master.mesos) })),
    apps: 'value' in apps ? { value: { ...apps.value, notWell: apps.value.unhealthy } } : apps,
    claim: lock,
    backup:
      'value' in backup
        ? { value: { ...backup.value, ...ofNewest, passedOverCount: backup.value.passedOver.length } }
        : backup,
  }
}

const legacyMesosStates: Readonly<Record<string, string>> = {
  leader: 'leading',
  'standby, not recovered': 'standby, registrar log not recovered',
}

const withLegacyState = (answer: QueryResult<string>) =>
  'value' in answer ? { ...answer, was: legacyMesosStates[answer.value] ?? answer.value } : answer
