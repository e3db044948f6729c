// Runs one lane (the parts for one node) of a `rolling`.
import type { Lane, PartId, Rolling } from '../plan/types.ts'
import type { ActiveLanes } from './active-lanes.ts'
import type { Drive } from './driver.ts'
import type { Stop } from './events.ts'
import { isHalt } from './keep-going.ts'
import { dropGoneNodes, isDropped } from './membership.ts'
import { isStillItsTurn } from './next-lane.ts'
import { runInOrder } from './sequence.ts'

/**
 * Runs one lane and records the result in `activeLanes`; never rejects. If `because` is undefined, the lane was started
 * earlier. An interrupted lane is not journaled as stopped, so it continues first on resume.
 */
export async function runLane(
  drive: Drive,
  rules: Rolling,
  { node, parts }: Lane,
  because: string | undefined,
  going: ActiveLanes,
  canary: boolean,
): Promise<void> {
  const rolling = rules.id
  const notItsTurn: Stop = { part: rolling, why: 'gate', reason: `it is no longer the turn of ${node}` }
  const first = parts.find(({ kind }) => kind === 'step')?.id
  // Confirm the node's turn before its first step, since gates or a pause may have taken hours since it was chosen.
  const admit = async (part: PartId): Promise<Stop | undefined> =>
    part !== first || (await isStillItsTurn(drive, rules, node, going)) ? undefined : (drive.halted(part) ?? notItsTurn)
  const leaves = (part: PartId): Stop | undefined =>
    isDropped(drive, node) ? { part, why: 'step', reason: `${node} has left the run` } : undefined
  try {
    if (because !== undefined) await drive.record({ event: 'lane-started', rolling, node, because })
    const stop = await runInOrder({ ...drive, admit, halted: part => drive.halted(part) ?? leaves(part) }, parts)
    if (stop && !isHalt(stop)) await dropGoneNodes(drive)
    if (isDropped(drive, node)) return
    if (!stop) await drive.record({ event: 'lane-finished', rolling, node })
    else if (stop === notItsTurn) going.toRetry.unshift({ node })
    else if (isHalt(stop)) going.halted ??= stop
    else {
      going.stopped.push({ node, stop, canary })
      await drive.record({ event: 'lane-stopped', rolling, node, stop })
    }
  } catch (error) {
    going.thrown ??= { error }
  }
}
