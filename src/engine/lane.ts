// Runs one lane (the parts for one node) of a `rolling`.
import type { Lane, PartId, RollingPart } from '../plan/types.ts'
import type { ActiveLanes } from './active-lanes.ts'
import type { RunDriver } from './driver.ts'
import type { RunStopReason } from './events.ts'
import { haltsWholeRun } from './keep-going.ts'
import { dropGoneNodesFromRun, isNodeDropped } from './membership.ts'
import { isStillNodesTurn } from './next-lane.ts'
import { runPartsInOrder } from './sequence.ts'

/**
 * Runs one lane and records the result in `activeLanes`; never rejects. If `because` is undefined, the lane was started
 * earlier. An interrupted lane is not journaled as stopped, so it continues first on resume.
 */
export async function runLane(
  driver: RunDriver,
  rules: RollingPart,
  { node, parts }: Lane,
  because: string | undefined,
  activeLanes: ActiveLanes,
  canary: boolean,
): Promise<void> {
  const rolling = rules.id
  const notItsTurn: RunStopReason = { part: rolling, why: 'gate', reason: `it is no longer the turn of ${node}` }
  const firstStepId = parts.find(({ kind }) => kind === 'step')?.id
  // Confirm the node's turn before its first step, since gates or a pause may have taken hours since it was chosen.
  const admit = async (part: PartId): Promise<RunStopReason | undefined> =>
    part !== firstStepId || (await isStillNodesTurn(driver, rules, node, activeLanes))
      ? undefined
      : (driver.halted(part) ?? notItsTurn)
  const leaves = (part: PartId): RunStopReason | undefined =>
    isNodeDropped(driver, node) ? { part, why: 'step', reason: `${node} has left the run` } : undefined
  try {
    if (because !== undefined) await driver.record({ event: 'lane-started', rolling, node, because })
    const stop = await runPartsInOrder({ ...driver, admit, halted: part => driver.halted(part) ?? leaves(part) }, parts)
    if (stop && !haltsWholeRun(stop)) await dropGoneNodesFromRun(driver)
    if (isNodeDropped(driver, node)) return
    if (!stop) await driver.record({ event: 'lane-finished', rolling, node })
    else if (stop === notItsTurn) activeLanes.toRetry.unshift({ node })
    else if (haltsWholeRun(stop)) activeLanes.halted ??= stop
    else {
      activeLanes.stopped.push({ node, stop, canary })
      await driver.record({ event: 'lane-stopped', rolling, node, stop })
    }
  } catch (error) {
    activeLanes.thrown ??= { error }
  }
}
