// Finds the warning in an event of a run. Each display shows it once, and leaves it standing.

import type { TimestampedRunEvent } from '../../engine/events.ts'
import { agentReopenedOutcome } from '../../plan/actions/node.ts'
import type { NodeName } from '../../plan/types.ts'

export const formatWarning = (warningText: string, nodeName?: NodeName): string =>
  `! ${nodeName === undefined ? '' : `${nodeName}: `}${warningText}`

/** Says that a block has ended before its work was done. */
export const describeEarlyClose = ({
  outcome,
  evidence,
}: Extract<TimestampedRunEvent, { event: 'brought-back' }>): string =>
  outcome === agentReopenedOutcome ? `emptying it was interrupted, and ${evidence}` : `started again: ${evidence}`

export function findWarning(event: TimestampedRunEvent): string | undefined {
  switch (event.event) {
    case 'gate-passed':
      return event.verdict.passed
        ? event.verdict.warning
        : `continued by your override, although ${event.verdict.observed}`
    case 'brought-back':
      return describeEarlyClose(event)
    case 'said':
      return event.isWarning ? String(event.text) : undefined
    default:
      return undefined
  }
}
