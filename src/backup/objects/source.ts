// What every source of a backup's objects offers.

import type { World } from '../../cluster/context/world.ts'
import type { PlannedObject } from '../../plan/actions.ts'
import type { NodeName } from '../../plan/types.ts'
import type { Content } from '../../store/content.ts'

export interface Source {
  /** The node that was taken in the end, if the source chooses between several. */
  readonly from?: NodeName
  /** Fails while it is read if the content can't be decoded. */
  readonly plain: AsyncIterable<Uint8Array>
  /** Call it after `plain` has ended. */
  content(): Content
}

/** `run` names the copies that this run made on nodes. */
export type OpenSource = (world: World, object: PlannedObject, signal: AbortSignal, run: string) => Promise<Source>

/** Milliseconds without a byte after which a stream from a node is given up. */
export const idleTimeoutMs = 60_000

/** The limit on the node for a program of DC/OS that exports a database. */
export const exportTimeoutSeconds = 60

/** Such an export is silent until it is complete, and its node must give up before we do. */
export const exportIdleTimeoutMs = (exportTimeoutSeconds + 40) * 1000
