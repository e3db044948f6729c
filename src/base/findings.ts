// What a check has found on a node, and how severe it is. The levels are named as in SARIF.

const severities = ['note', 'warning', 'error'] as const
export type Severity = (typeof severities)[number]

export const isSeverityAtLeast = (severity: Severity, minSeverity: Severity): boolean =>
  severities.indexOf(severity) >= severities.indexOf(minSeverity)

/** A sort comparator that puts the highest severity first. */
export const compareWorstFirst = (a: Severity, b: Severity): number => severities.indexOf(b) - severities.indexOf(a)

interface DetailedProblem {
  readonly message: string
  /** Overrides the check's own severity with a milder one. */
  readonly severity: Severity
  /** True if the value could not be measured, so there may be no problem at all. */
  readonly isStateUnknown?: true
}

/** A description of the problem, or undefined if nothing is wrong. */
export type NodeCheckProblem = string | DetailedProblem | undefined

/** Returns a warning for a value that a node could not report, since the node may then be unhealthy. */
export const notMeasuredWarning = (unmeasuredThing: string): DetailedProblem => ({
  message: `can't tell ${unmeasuredThing}`,
  severity: 'warning',
  isStateUnknown: true,
})
