// Finds the causes that `dcosctl check` names: of failed checks, and of losses that may have notified nobody.

import { findAndDescribeLostBackups } from '../../backup/copy/lost-backups.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { problemToCause } from '../causes/cause.ts'
import { toDiagnosedCauses } from '../causes/diagnose.ts'
import { findCauseOfCheck, isDiagnosedCheck } from '../causes/failed-checks.ts'
import { fullDiskCauseIds } from '../causes/hosts.ts'
import {
  backupLostRule,
  backupScheduleBrokenRule,
  describeBackupScheduleProblem,
} from '../causes/upgrades-and-backups.ts'
import { getLocalScheduleStatus } from '../status/backup-status.ts'
import { type DiagnosedCause, unexplainedCauseId } from '../status/cluster-status.ts'
import type { HealthCheck, HealthCheckResult } from './health-check.ts'

interface ExplainedResults {
  readonly checks: readonly HealthCheckResult[]
  readonly causes: readonly DiagnosedCause[]
}

/** Runs the checks, and starts the diagnosis in parallel at the first failure. A healthy cluster is not diagnosed. */
export async function runChecksWithDiagnosis(
  ctx: ClusterContext,
  selectedChecks: readonly HealthCheck[],
  executeChecks: (checks: readonly HealthCheck[]) => Promise<readonly HealthCheckResult[]>,
): Promise<ExplainedResults> {
  let search: Promise<readonly DiagnosedCause[]> | undefined
  const diagnoseOnce = () => {
    search ??= import('../causes/find-causes.ts')
      .then(module => module.diagnoseWithoutBackups(ctx, { findsChanges: false }))
      .then(({ causes }) => causes)
  }
  const withDiagnosisOnFailure = (check: HealthCheck): HealthCheck => ({
    ...check,
    ask(dataSource, checkThreshold) {
      const pendingFinding = check.ask(dataSource, checkThreshold)
      if (isDiagnosedCheck(check.id)) pendingFinding.then(({ passed }) => passed || diagnoseOnce(), diagnoseOnce)
      return pendingFinding
    },
  })
  const checkResults = await executeChecks(selectedChecks.map(withDiagnosisOnFailure))
  if ([...(ctx.atLogin?.values() ?? [])].some(({ status }) => status.hasFullDisk)) diagnoseOnce()
  const hasDiagnosableFailure = checkResults.some(({ id, healthy }) => !healthy && isDiagnosedCheck(id))
  // Drop the catch-all for unexplained symptoms: the failed checks describe those better.
  const causes = ((await search) ?? []).filter(({ id: causeId }) =>
    hasDiagnosableFailure ? causeId !== unexplainedCauseId : fullDiskCauseIds.includes(causeId),
  )
  return { causes, checks: checkResults.map(checkResult => addCause(checkResult, causes)) }
}

function addCause(checkResult: HealthCheckResult, diagnosedCauses: readonly DiagnosedCause[]): HealthCheckResult {
  const cause = findCauseOfCheck(checkResult.id, diagnosedCauses)
  return cause && !checkResult.healthy ? { ...checkResult, cause: cause.id } : checkResult
}

/**
 * Finds lost backups and a broken backup schedule, and returns them as causes. They don't affect the exit
 * code, because the cluster is healthy.
 */
export async function findUnnoticedBackupFailures(ctx: ClusterContext): Promise<readonly DiagnosedCause[]> {
  const [lostBackups, backupScheduleStatus] = await Promise.all([
    findAndDescribeLostBackups(ctx),
    getLocalScheduleStatus(ctx.file).catch(() => undefined),
  ])
  return [
    ...toDiagnosedCauses(backupLostRule.id, lostBackups.map(problemToCause)),
    ...toDiagnosedCauses(backupScheduleBrokenRule.id, describeBackupScheduleProblem(backupScheduleStatus)),
  ]
}
