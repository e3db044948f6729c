// Diagnoses the failures that `dcosctl check` finds, and marks each failed check with its cause.

import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { deploymentStuckRule } from './causes/apps.ts'
import { unexplainedSymptomsRule } from './causes/diagnose.ts'
import { fullDiskCauseIds } from './causes/hosts.ts'
import type { DiagnosedCause } from './cluster-status.ts'
import type { HealthCheck, HealthCheckResult } from './health-check.ts'

/** The kinds of symptoms that each basic check detects. */
const symptomKindsByCheck: Readonly<Record<string, readonly string[]>> = {
  'all-serving': ['zookeeper'],
  'zookeeper-quorum': ['zookeeper'],
  'one-mesos-leader': ['mesos'],
  'registrar-recovered': ['mesos'],
  'agents-registered': ['agent', 'agents'],
  'no-deployments': ['apps'],
  'one-version': ['login'],
}

interface ExplainedResults {
  readonly checks: readonly HealthCheckResult[]
  readonly causes: readonly DiagnosedCause[]
}

/** Runs the checks, and starts the diagnosis in parallel at the first failure. A healthy cluster is not diagnosed. */
export async function runChecksWithDiagnosis(
  ctx: ClusterContext,
  asked: readonly HealthCheck[],
  run: (checks: readonly HealthCheck[]) => Promise<readonly HealthCheckResult[]>,
): Promise<ExplainedResults> {
  let search: Promise<readonly DiagnosedCause[]> | undefined
  const begin = () => {
    search ??= import('./status.ts').then(({ diagnoseClusterWithoutBackups }) => diagnoseClusterWithoutBackups(ctx))
  }
  const watched = (check: HealthCheck): HealthCheck => ({
    ...check,
    ask(observed, limit) {
      const finding = check.ask(observed, limit)
      if (check.isBasic) finding.then(({ well }) => well || begin(), begin)
      return finding
    },
  })
  const checks = await run(asked.map(watched))
  if ([...(ctx.atLogin?.values() ?? [])].some(({ status }) => status.hasFullDisk)) begin()
  const hasFailed = checks.some(({ id, healthy }) => !healthy && id in symptomKindsByCheck)
  // Drop the catch-all for unexplained symptoms: the failed checks describe those better.
  const causes = ((await search) ?? []).filter(({ id }) =>
    hasFailed ? id !== unexplainedSymptomsRule.id : fullDiskCauseIds.includes(id),
  )
  return { causes, checks: checks.map(check => ({ ...check, ...findCause(check, causes) })) }
}

function findCause(
  { id, healthy }: HealthCheckResult,
  causes: readonly DiagnosedCause[],
): Pick<HealthCheckResult, 'cause'> {
  const stuck = id === 'no-deployments' ? causes.find(cause => cause.id === deploymentStuckRule.id) : undefined
  const found =
    stuck ??
    causes.find(({ explains }) =>
      explains.some(symptom => symptomKindsByCheck[id]?.includes(symptom.replace(/:.*/, ''))),
    )
  return found && !healthy ? { cause: found.id } : {}
}
