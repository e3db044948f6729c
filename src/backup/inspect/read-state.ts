// Reads ZooKeeper files for `inspect zookeeper`.

import { because } from '../../base/errors.ts'
import { type Inspection, inspect } from '../../formats/zookeeper/inspect.ts'
import { BrokenArchive, openForInspection, recordedBeside } from './open.ts'
import type { StoredFiles } from './stored.ts'

export interface WantedState {
  readonly upTo: bigint | undefined
  /** The value of `--fuzz-end`, which overrides the one in a manifest. */
  readonly fuzzEnd: bigint | undefined
  readonly stored: StoredFiles | undefined
}

/** Rebuilds ZooKeeper's state from its files. @throws DcosctlError USAGE if `path` can't be inspected; disk errors */
export async function readState(path: string, { upTo, fuzzEnd: said, stored }: WantedState): Promise<Inspection> {
  if (stored) return inspect(await stored.open(), { upTo, fuzzEnd: said ?? stored.fuzzEnd })
  try {
    const files = await openForInspection(path)
    const recorded = await recordedBeside(path)
    const inspection = await inspect(files, { upTo, fuzzEnd: said ?? recorded.fuzzEnd })
    return { ...inspection, notes: [...recorded.notes, ...inspection.notes] }
  } catch (error) {
    if (!(error instanceof BrokenArchive)) throw error
    return { claim: 'none', reason: because(error), notes: [] }
  }
}
