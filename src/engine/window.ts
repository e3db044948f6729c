// Keeps a node from starting that would not be done before the operator's window ends.
import { formatApproximateDuration } from '../plan/estimate.ts'
import type { RollingPart } from '../plan/types.ts'
import type { RunDriver } from './driver.ts'
import type { RunStopReason } from './events.ts'

/** A lane that has begun is never held up by this, since its node may be out of service. */
export function findWindowStop({ ports }: RunDriver, { id: rollingId, order }: RollingPart): RunStopReason | undefined {
  const { until } = ports.processIdentity
  if (until === undefined || order === 'any') return undefined
  const estimatedLaneSeconds = ports.estimateLaneSeconds?.(rollingId) ?? 0
  if (ports.clock.now().getTime() + estimatedLaneSeconds * 1000 <= Date.parse(until)) return undefined
  const noTimeLeftMessage = `the next node takes ${formatApproximateDuration(estimatedLaneSeconds)}, and would not be done by ${until.slice(0, 16).replace('T', ' ')} UTC`
  return { part: rollingId, why: 'window', reason: noTimeLeftMessage }
}
