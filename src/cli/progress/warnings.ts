// Finds the warning in an event of a run. Each display shows it once, and leaves it standing.

import type { TimestampedRunEvent } from '../../engine/events.ts'
import type { NodeName } from '../../plan/types.ts'

export const formatWarning = (warningText: string, nodeName?: NodeName): string =>
  `! ${nodeName === undefined ? '' : `${nodeName}: `}${warningText}`

export function findWarning(event: TimestampedRunEvent): string | undefined {
  switch (event.event) {
    case 'gate-passed':
      return event.verdict.well ? event.verdict.warning : `continued by your override, although ${event.verdict.saw}`
    case 'brought-back':
      return `started again: ${event.evidence}`
    case 'said':
      return event.isWarning ? String(event.text) : undefined
    default:
      return undefined
  }
}
