// A problem that a check found on a node, and its severity.
import type { Severity } from './severity.ts'

interface DetailedProblem {
  readonly says: string
  /** Overrides the check's own severity with a milder one. */
  readonly severity: Severity
  /** True if the value could not be measured, so there may be no problem at all. */
  readonly isUnknown?: true
}

/** A description of the problem, or undefined if nothing is wrong. */
export type NodeCheckProblem = string | DetailedProblem | undefined

/** Returns a warning for a value that a node could not report, since the node may then be unhealthy. */
export const notMeasuredWarning = (what: string): DetailedProblem => ({
  says: `can't tell ${what}`,
  severity: 'warning',
  isUnknown: true,
})
