// Runs one lane of a rolling.
import type { Lane, NodeName, PartId } from '../plan/types.ts'
import type { Drive } from './driver.ts'
import type { Stop } from './events.ts'
import { isHalt } from './keep-going.ts'
import { dropGoneNodes, isDropped } from './membership.ts'
import { runInOrder } from './sequence.ts'

/** The lanes of a rolling, as this process drives them. */
export interface ActiveLanes {
  readonly underWay: Set<NodeName>
  /** In order. */
  readonly stopped: { readonly node: NodeName; readonly stop: Stop; readonly canary: boolean }[]
  /** Why no further lane may start. */
  halted?: Stop
  /** An error in a lane; thrown once all lanes have ended. */
  thrown?: { readonly error: unknown }
  /** Resolved when a lane ends, and then replaced. */
  laneEnded: PromiseWithResolvers<void>
}

/**
 * Runs one lane and notes the result in `going`; never rejects. Without `because` the lane was
 * started earlier.
 * An interrupted lane is not journaled as stopped, so it continues first on resume.
 */
export async function runLane(
  drive: Drive,
  rolling: PartId,
  { node, parts }: Lane,
  because: string | undefined,
  going: ActiveLanes,
  canary: boolean,
): Promise<void> {
  const leaves = (part: PartId): Stop | undefined =>
    isDropped(drive, node) ? { part, why: 'step', reason: `${node} has left the run` } : undefined
  try {
    if (because !== undefined) await drive.record({ event: 'lane-started', rolling, node, because })
    const stop = await runInOrder({ ...drive, halted: part => drive.halted(part) ?? leaves(part) }, parts)
    if (stop && !isHalt(stop)) await dropGoneNodes(drive)
    if (isDropped(drive, node)) return
    if (!stop) await drive.record({ event: 'lane-finished', rolling, node })
    else if (isHalt(stop)) going.halted ??= stop
    else {
      going.stopped.push({ node, stop, canary })
      await drive.record({ event: 'lane-stopped', rolling, node, stop })
    }
  } catch (error) {
    going.thrown ??= { error }
  }
}
