// What a check has against a node, and how bad that is.
import type { Severity } from './severity.ts'

interface Mild {
  readonly says: string
  /** Milder than that of the check. */
  readonly severity: Severity
  /** It is no complaint, but a question without an answer. */
  readonly isUnknown?: true
}

/** Undefined if nothing is wrong. */
export type Complaint = string | Mild | undefined

/** For what a node could not tell: nobody knows then that it is healthy. */
export const notMeasured = (what: string): Mild => ({
  says: `can't tell ${what}`,
  severity: 'warning',
  isUnknown: true,
})
