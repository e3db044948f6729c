// Keeps a node from starting that would not be done before the operator's window ends.
import { formatApproximateDuration, listRollouts } from '../plan/estimate.ts'
import { getRunbookTraits } from '../plan/runbooks.ts'
import type { Plan, RollingPart } from '../plan/types.ts'
import type { RunDriver } from './driver.ts'
import type { RunStopReason } from './events.ts'
import { hasLaneBegun } from './lane-progress.ts'

/** The masters of an upgrade, which must not be left on two versions. */
export const goesTogether = (plan: Plan, { id }: RollingPart): boolean =>
  id === 'masters' && getRunbookTraits(plan).mastersGoTogether === true

/** Returns why the next node, or all nodes that go together, would be too late. */
function describeLackOfTime(
  plan: Plan,
  rolling: RollingPart,
  { until, nowMs, laneSeconds }: { readonly until: string; readonly nowMs: number; readonly laneSeconds: number },
): string | undefined {
  const { length: laneCount } = rolling.lanes
  const isAll = goesTogether(plan, rolling) && laneCount > 1
  const dueCount = plan.estimates?.find(({ of }) => of === rolling.id)?.nodes ?? laneCount
  const seconds = isAll ? laneCount * laneSeconds : laneSeconds
  if ((isAll && dueCount < laneCount) || nowMs + seconds * 1000 <= Date.parse(until)) return undefined
  const subject = isAll ? `the ${laneCount} masters take` : 'the next node takes'
  return `${subject} ${formatApproximateDuration(seconds)}, and would not be done by ${until.slice(0, 16).replace('T', ' ')} UTC`
}

/** A lane that has begun is never held up by this, since its node may be out of service. */
export function findWindowStop({ ports, state }: RunDriver, rolling: RollingPart): RunStopReason | undefined {
  const { until } = ports.processIdentity
  if (until === undefined || rolling.order === 'any') return undefined
  if (goesTogether(state.plan, rolling) && rolling.lanes.some(lane => hasLaneBegun(state, lane))) return undefined
  const laneSeconds = ports.estimateLaneSeconds?.(rolling.id) ?? 0
  const reason = describeLackOfTime(state.plan, rolling, { until, nowMs: ports.clock.now().getTime(), laneSeconds })
  return reason === undefined ? undefined : { part: rolling.id, why: 'window', reason }
}

/** Returns why a run of this plan would pause for its window before it changes a node. */
export function findWindowBlocker(plan: Plan, nowMs: number): string | undefined {
  const getEstimate = ({ id }: RollingPart) => plan.estimates?.find(({ of }) => of === id)
  const first = listRollouts(plan).find(rolling => (getEstimate(rolling)?.nodes ?? rolling.lanes.length) > 0)
  if (plan.until === undefined || !first) return undefined
  return describeLackOfTime(plan, first, { until: plan.until, nowMs, laneSeconds: getEstimate(first)?.each ?? 0 })
}
