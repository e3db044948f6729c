// Finds out why a run has just paused, with the diagnosis of `dcosctl status`.
import { OperationError } from '../../base/errors.ts'
import { withWaitIndicator } from '../../base/text/waiting.ts'
import { withTimeLimit } from '../../base/time-limit.ts'
import type { ClusterContext } from '../../cluster/context/cluster-context.ts'
import { invalidateRequestCache } from '../../cluster/discovery/request-cache.ts'
import type { PauseDiagnosis } from '../../runs/reports/loose-ends.ts'
import { activeRunCauseId, explainsFailure } from '../status/cluster-status.ts'
import { diagnoseWithoutBackups } from './find-causes.ts'
import { formatCauseLines, listSuggestedCommandsForCauses } from './format-causes.ts'
import { stepStillRunningRule } from './running-steps-and-outdated-agents.ts'

/** Longer than it takes to find that one node or service is silent. */
const timeoutMs = 45_000

/** Returns undefined if the cluster does not answer in time. Call it only when the run has stopped using `ctx`. */
export async function diagnosePausedRun(ctx: ClusterContext): Promise<PauseDiagnosis | undefined> {
  invalidateRequestCache(ctx)
  const pending = diagnoseWithoutBackups(ctx, { findsChanges: true })
  const timedSearch = withTimeLimit(timeoutMs, pending, () => new OperationError('no answer')).catch(() => undefined)
  const { causes = [], outage } =
    (await withWaitIndicator('the diagnosis of', ctx.file.cluster.name, timedSearch)) ?? {}
  const activeRunCause = causes.find(({ id }) => id === activeRunCauseId)
  const failureCauses = causes.filter(cause => explainsFailure(cause) && cause.id !== stepStillRunningRule.id)
  // Without the lock's answer, the diagnosis did not know what the run has stopped on purpose.
  if (!activeRunCause || failureCauses.length === 0) return outage ? { outage, lines: [], suggestions: [] } : undefined
  return {
    outage,
    lines: formatCauseLines(failureCauses, Number.POSITIVE_INFINITY),
    suggestions: listSuggestedCommandsForCauses([...failureCauses, { ...activeRunCause, next: [] }]),
  }
}
