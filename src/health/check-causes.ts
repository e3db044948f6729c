// Diagnoses the failures that `dcosctl check` finds, and marks each failed check with its cause.

import type { ClusterContext } from '../cluster/context/cluster-context.ts'
import { findCauseOfCheck, isDiagnosedCheck } from './causes/failed-checks.ts'
import { fullDiskCauseIds } from './causes/hosts.ts'
import { type DiagnosedCause, unexplainedCauseId } from './cluster-status.ts'
import type { HealthCheck, HealthCheckResult } from './health-check.ts'

interface ExplainedResults {
  readonly checks: readonly HealthCheckResult[]
  readonly causes: readonly DiagnosedCause[]
}

/** Runs the checks, and starts the diagnosis in parallel at the first failure. A healthy cluster is not diagnosed. */
export async function runChecksWithDiagnosis(
  ctx: ClusterContext,
  selected: readonly HealthCheck[],
  run: (checks: readonly HealthCheck[]) => Promise<readonly HealthCheckResult[]>,
): Promise<ExplainedResults> {
  let search: Promise<readonly DiagnosedCause[]> | undefined
  const begin = () => {
    search ??= import('./find-causes.ts').then(status => status.findCausesWithoutBackups(ctx, { findsChanges: false }))
  }
  const watched = (check: HealthCheck): HealthCheck => ({
    ...check,
    ask(observed, limit) {
      const finding = check.ask(observed, limit)
      if (isDiagnosedCheck(check.id)) finding.then(({ well }) => well || begin(), begin)
      return finding
    },
  })
  const checks = await run(selected.map(watched))
  if ([...(ctx.atLogin?.values() ?? [])].some(({ status }) => status.hasFullDisk)) begin()
  const hasFailed = checks.some(({ id, healthy }) => !healthy && isDiagnosedCheck(id))
  // Drop the catch-all for unexplained symptoms: the failed checks describe those better.
  const causes = ((await search) ?? []).filter(({ id }) =>
    hasFailed ? id !== unexplainedCauseId : fullDiskCauseIds.includes(id),
  )
  return { causes, checks: checks.map(check => ({ ...check, ...findCause(check, causes) })) }
}

function findCause(
  { id, healthy }: HealthCheckResult,
  causes: readonly DiagnosedCause[],
): Pick<HealthCheckResult, 'cause'> {
  const cause = findCauseOfCheck(id, causes)
  return cause && !healthy ? { cause: cause.id } : {}
}
