// Chooses the snapshots that must stay when old files are deleted, by decoding them and their logs.

import { checkSnapshot, decompressSnapshot } from './check-snapshot.ts'
import {
  type LogFileInfo,
  parseDataFileNames,
  type SnapshotFileInfo,
  selectTransactionLogsAfterZxid,
} from './choose-files.ts'
import { DamagedFileError, type DamageNote, formatDamageNotes } from './damage.ts'
import type { ZookeeperDataFiles } from './data-files.ts'
import { readTransactionLogsUntilGap } from './follow-logs.ts'

/** With a `refusal`, no file may be deleted. There is no `oldest` if no snapshot decodes. */
export type KeptSnapshots =
  | { readonly oldest: SnapshotFileInfo; readonly refusal?: never }
  | { readonly oldest?: SnapshotFileInfo; readonly refusal: string }

/** Returns the oldest of the newest `count` snapshots that decode, if the logs lead from it to their end. */
export async function chooseKeptSnapshots(files: ZookeeperDataFiles, count: number): Promise<KeptSnapshots> {
  const { snapshots, logs } = parseDataFileNames(files.names)

  const kept: SnapshotFileInfo[] = []
  for (const snapshot of snapshots.toReversed()) {
    if (kept.length === count) break
    if (await decodes(files, snapshot)) kept.push(snapshot)
  }

  const oldest = kept.at(-1)
  if (!oldest) return { refusal: snapshots.length === 0 ? 'it has no snapshot' : 'none of its snapshots decodes' }

  let gap = await findGap(files, oldest, logs)
  // A record that the server writes just while it is read looks damaged.
  if (gap && gap.file === logs.at(-1)?.file) gap = await findGap(files, oldest, logs)
  if (gap) return { oldest, refusal: `its logs have a gap after ${oldest.file} (${formatDamageNotes([gap])})` }

  return { oldest }
}

async function decodes(files: ZookeeperDataFiles, { file, compression }: SnapshotFileInfo): Promise<boolean> {
  try {
    await checkSnapshot(decompressSnapshot(files.open(file), compression))
    return true
  } catch (error) {
    if (error instanceof DamagedFileError) return false
    throw error
  }
}

async function findGap(
  files: ZookeeperDataFiles,
  { zxid: base }: SnapshotFileInfo,
  logs: readonly LogFileInfo[],
): Promise<DamageNote | undefined> {
  const neededLogs = selectTransactionLogsAfterZxid(logs, base)
  const { end, notes } = await readTransactionLogsUntilGap({ base, logs: neededLogs, open: name => files.open(name) })
  return end === 'broken' ? notes.at(-1) : undefined
}
