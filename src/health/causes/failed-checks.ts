// Relates failed health checks to causes, so that one that fails is reported once: as its cause, or else by itself.
import { type DiagnosedCause, unitFailingCauseId } from '../status/cluster-status.ts'
import { deploymentStuckRule } from './apps.ts'
import type { CauseFoundByRule, FailedCheck } from './cause.ts'
import { ghostTasksRule } from './frameworks.ts'
import { memberCauseRules } from './members.ts'
import { zookeeperMembersDisagreeRule } from './services.ts'
import { unitUncheckedRule } from './units.ts'

/** For each basic check, the kinds of symptoms that it detects, and the rules that find the same as it does. */
const detectedByCheck: Readonly<Record<string, readonly string[]>> = {
  'all-serving': ['zookeeper'],
  'zookeeper-quorum': ['zookeeper'],
  'one-mesos-leader': ['mesos'],
  'registrar-recovered': ['mesos'],
  'agents-registered': ['agent', 'agents'],
  'marathon-connected': ['marathon', 'frameworks', 'apps', 'agents', ghostTasksRule.id],
  'no-deployments': ['apps', deploymentStuckRule.id],
  'one-version': ['login'],
  'etcd-runs': [unitFailingCauseId, unitUncheckedRule.id],
  'services-run': [unitFailingCauseId, unitUncheckedRule.id],
  'hosts-answer': ['login'],
  'settings-as-in-file': memberCauseRules.map(({ id }) => id),
  'zookeeper-same-data': [zookeeperMembersDisagreeRule.id],
}

export const isDiagnosedCheck = (checkId: string): boolean => Object.hasOwn(detectedByCheck, checkId)

export function findCauseOfCheck(checkId: string, causes: readonly DiagnosedCause[]): DiagnosedCause | undefined {
  const symptomKindsAndRuleIds = detectedByCheck[checkId] ?? []
  return (
    causes.find(cause => symptomKindsAndRuleIds.includes(cause.id)) ??
    causes.find(({ explains }) => explains.some(symptom => symptomKindsAndRuleIds.includes(symptom.replace(/:.*/, ''))))
  )
}

export const failedCheckCauseId = 'check-failed'

/** Reports the failed checks that no cause accounts for. Beside a broken service, the others fail because of it. */
export const describeUnexplainedChecks = (
  failedChecks: readonly FailedCheck[],
  causes: readonly DiagnosedCause[],
): readonly CauseFoundByRule[] =>
  causes.some(({ explains }) => explains.length > 0)
    ? []
    : failedChecks
        .filter(({ id }) => !findCauseOfCheck(id, causes))
        .map(({ title, observed, next }) => ({ message: `The check "${title}" fails: ${observed}`, next }))
