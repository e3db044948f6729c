// What a check has found on a node, and how severe it is. The levels are named as in SARIF.

import type { Suggestion } from './text/suggestion.ts'

const severities = ['note', 'warning', 'error'] as const
export type Severity = (typeof severities)[number]

export const isSeverityAtLeast = (severity: Severity, minSeverity: Severity): boolean =>
  severities.indexOf(severity) >= severities.indexOf(minSeverity)

/** A sort comparator that puts the highest severity first. */
export const compareWorstFirst = (a: Severity, b: Severity): number => severities.indexOf(b) - severities.indexOf(a)

/** What is wrong, and what to do about it. */
export interface Problem {
  readonly message: string
  readonly suggestion?: Suggestion | undefined
  /** True if it could not be found out, so there may be no problem at all. */
  readonly isUnknown?: boolean
}

/** A problem for which there is always something to do. */
export interface ActionableProblem extends Problem {
  readonly suggestion: Suggestion
}

/** A problem with several things to do, in the order in which to try them. */
export interface ProblemWithSuggestions extends Omit<Problem, 'suggestion'> {
  readonly suggestions: readonly Suggestion[]
}

interface DetailedProblem extends Problem {
  /** Overrides the check's own severity with a milder one. */
  readonly severity: Severity
}

/** A description of the problem, or undefined if nothing is wrong. */
export type NodeCheckProblem = string | DetailedProblem | undefined

/** Returns a warning for a value that a node could not report, since the node may then be unhealthy. */
export const notMeasuredWarning = (unmeasuredThing: string): DetailedProblem => ({
  message: `can't tell ${unmeasuredThing}`,
  severity: 'warning',
  isUnknown: true,
})
