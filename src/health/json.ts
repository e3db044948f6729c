// Builds the output of `check --json` and `status --json`, including the field names of 0.1.0 and 0.2.0. Programs read
// it, so fields may be added but never renamed or removed.
import type { CheckResult } from './check.ts'
import { type Answer, type Cause, type ClusterStatus, knownNow } from './cluster-status.ts'

export const checkJson = (
  cluster: ClusterStatus['cluster'],
  healthy: boolean,
  checks: readonly CheckResult[],
  causes: readonly Cause[] = [],
) => ({
  cluster,
  healthy,
  well: healthy,
  causes,
  checks: checks.map(check => ({ ...check, well: check.healthy })),
})

export function statusJson(status: ClusterStatus) {
  const { masters, apps, lock, backup } = status
  const newest = knownNow(backup)?.newest
  const ofNewest = { backup: newest?.backup, finished: newest?.finished }
  return {
    ...status,
    masters: masters.map(master => ({ ...master, mesos: withWord(master.mesos) })),
    apps: 'value' in apps ? { value: { ...apps.value, notWell: apps.value.unhealthy } } : apps,
    claim: lock,
    backup:
      'value' in backup
        ? { value: { ...backup.value, ...ofNewest, passedOverCount: backup.value.passedOver.length } }
        : backup,
  }
}

const was: Readonly<Record<string, string>> = {
  leader: 'leading',
  'standby, not recovered': 'standby, registrar log not recovered',
}

const withWord = (answer: Answer<string>) =>
  'value' in answer ? { ...answer, was: was[answer.value] ?? answer.value } : answer
