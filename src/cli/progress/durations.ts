// The timer beside a step or a gate.
import { formatRoughDuration } from '../../base/text/durations.ts'
import type { PartId } from '../../plan/types.ts'
import type { ProgressTracker } from './progress-tracker.ts'

/** Formats how long a step has been running, or how long a gate has until it times out. */
export function formatPartTimer(partId: PartId, { startMsByStep, statuses }: ProgressTracker, nowMs: number): string {
  const stepStartEpochMs = startMsByStep.get(partId)
  if (stepStartEpochMs !== undefined) return ` (${formatRoughDuration((nowMs - stepStartEpochMs) / 1000)})`
  const partStatus = statuses.get(partId)
  if (partStatus?.secondsToTimeout === undefined) return ''
  return ` (gives up in ${formatRoughDuration(partStatus.secondsToTimeout - (nowMs - partStatus.reportedAtMs) / 1000)})`
}
