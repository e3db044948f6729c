// What a plan of `disk --prune` is built from, and the notes that it has for every kind of cluster.

import { type Note, uncomparedLossNote } from '../../plan/notes.ts'
import type { NodeName } from '../../plan/types.ts'
import type { NodeDisksAndDeletableItems } from './node-disks.ts'

export interface PruneRequest {
  readonly nodes: readonly (NodeDisksAndDeletableItems & { readonly node: NodeName; readonly address: string })[]
  /** False if the smallest items were left out, to keep the plan small. */
  readonly includesAllItems: boolean
  /** True with `--mount`. */
  readonly isOneMount: boolean
  /** What to say if ZooKeeper's old files are deleted. */
  readonly lossNotes: readonly Note[]
}

export const onlyListedNote = uncomparedLossNote(
  'Only what is listed here is deleted, and only if it is still unused and unchanged by then.',
)
export const runAgainNote = 'There is more than one run can delete. Run it again for the rest.'
