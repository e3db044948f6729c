// Formats durations for people, roughly.
import type { PartId } from '../../plan/types.ts'
import type { ProgressTracker } from './progress-tracker.ts'

/** Formats as `12 s`, `3 min` or `2 h 5 min`. From two minutes on, seconds are dropped. */
export function formatRoughDuration(seconds: number): string {
  const wholeSeconds = Math.max(0, Math.round(seconds))
  if (wholeSeconds < 120) return `${wholeSeconds} s`
  const minutes = Math.floor(wholeSeconds / 60)
  if (minutes < 60) return `${minutes} min`
  return minutes % 60 === 0 ? `${minutes / 60} h` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`
}

/** Formats a measured time. Unlike `formatRoughDuration`, it keeps the seconds for an hour: `4 min 49 s`. */
export function formatElapsed(seconds: number): string {
  const wholeSeconds = Math.round(seconds)
  const hasDroppedSeconds = wholeSeconds > 120 && wholeSeconds < 3600 && wholeSeconds % 60 > 0
  return `${formatRoughDuration(seconds)}${hasDroppedSeconds ? ` ${wholeSeconds % 60} s` : ''}`
}

/** Formats how long a step has been running, or how long a gate has until it times out. */
export function formatPartTimer(partId: PartId, { startMsByStep, statuses }: ProgressTracker, nowMs: number): string {
  const stepStartEpochMs = startMsByStep.get(partId)
  if (stepStartEpochMs !== undefined) return ` (${formatRoughDuration((nowMs - stepStartEpochMs) / 1000)})`
  const partStatus = statuses.get(partId)
  if (partStatus?.secondsToTimeout === undefined) return ''
  return ` (gives up in ${formatRoughDuration(partStatus.secondsToTimeout - (nowMs - partStatus.reportedAtMs) / 1000)})`
}
