// Decides whether a running task serves. Moves, gates and a run's result all go by this. Pure.

/** Why a task that Mesos lists as running does not count as serving. */
export type Doubt = 'ending' | 'unhealthy' | 'not-ready' | 'young'

export interface ServingEvidence {
  /** It was told to end, and is within its grace period. */
  readonly isEnding: boolean
  /** It has started, and passes the checks that Mesos runs. */
  readonly passesChecksOfMesos: boolean
  readonly passesChecksOfMarathon: boolean
  /** Set for a task that may replace another one, and that the run has not yet seen serving. */
  readonly replacement: ReplacementEvidence | undefined
}

export interface ReplacementEvidence {
  /** Undefined if its readiness check was not asked. */
  readonly isReady: boolean | undefined
  readonly runningSeconds: number
  /** The time that stands in for a check. 0 for an app with a health check. */
  readonly readyAfterSeconds: number
}

/** Returns undefined if the task serves. */
export function findWhyNotServing(evidence: ServingEvidence): Doubt | undefined {
  if (evidence.isEnding) return 'ending'
  if (!evidence.passesChecksOfMesos || !evidence.passesChecksOfMarathon) return 'unhealthy'
  if (!evidence.replacement) return undefined

  const { isReady, runningSeconds, readyAfterSeconds } = evidence.replacement
  if (isReady !== undefined) return isReady ? undefined : 'not-ready'
  return readyAfterSeconds > 0 && runningSeconds < readyAfterSeconds ? 'young' : undefined
}
