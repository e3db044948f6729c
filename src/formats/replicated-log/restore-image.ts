// Prepares one copy of a replicated log from which all masters of a cluster can start.

import type { LevelDbFiles } from '../leveldb/directory.ts'
import { getLogVariableName, type ReplicatedLogName } from './archive.ts'
import { findRestoreConcerns } from './description.ts'
import { type Replica, readReplica } from './replica.ts'
import { settleTrailingWrites } from './settle-end.ts'

export interface LogRestoreImage {
  readonly files: LevelDbFiles
  readonly replica: Replica
  /** The positions at the end of the log that were still being written when it was copied. */
  readonly settled: readonly number[]
}

/** Prepares a copied log for a restore. @throws Error that says why no cluster may be started from it */
export function buildLogRestoreImage(log: ReplicatedLogName, copied: LevelDbFiles): LogRestoreImage {
  const { files, settled } = settleTrailingWrites(copied)
  const replica = readReplica(files)
  const [concern] = findRestoreConcerns(replica, getLogVariableName(log))
  if (concern) throw new Error(`the copy of ${log} can't be put under a group of masters: ${concern}`)
  return { files, replica, settled }
}
