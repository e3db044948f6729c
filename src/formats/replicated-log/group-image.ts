// Prepares one copy of a replicated log from which all masters of a cluster can start.

import type { Files } from '../leveldb/directory.ts'
import { type LogName, logVariable } from './archive.ts'
import { concerns } from './description.ts'
import { type Replica, readReplica } from './replica.ts'
import { settleEnd } from './settle-end.ts'

export interface GroupImage {
  readonly files: Files
  readonly replica: Replica
  /** The positions at the end of the log that were still being written when it was copied. */
  readonly settled: readonly number[]
}

/** Prepares a copied log for a restore. @throws Error that says why no cluster may be started from it */
export function groupImage(log: LogName, copied: Files): GroupImage {
  const { files, settled } = settleEnd(copied)
  const replica = readReplica(files)
  const [concern] = concerns(replica, logVariable(log))
  if (concern) throw new Error(`the copy of ${log} can't be put under a group of masters: ${concern}`)
  return { files, replica, settled }
}
