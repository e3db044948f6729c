// Reads the write batches of a write-ahead log (google/leveldb db/write_batch.cc).
import { ByteCursor, decodeLatin1, readUint32LE, readUint64LE } from '../replicated-log/cursor.ts'
import { ReplicatedLogDamageError } from '../replicated-log/damage.ts'
import type { LevelDbEntry } from './entry.ts'
import type { LevelDbRecord } from './log-file.ts'

const headerSize = 12

export interface WriteBatch {
  /** Sequence number of its first entry. */
  readonly sequence: bigint
  readonly entries: readonly LevelDbEntry[]
}

/**
 * Decodes one record of a write-ahead log as a batch of puts and deletions.
 * @throws ReplicatedLogDamageError
 */
export function readWriteBatch({ data, location }: LevelDbRecord): WriteBatch {
  if (data.length < headerSize) throw new ReplicatedLogDamageError(location, 'too short for a write batch')
  const firstSequence = readUint64LE(data, 0)
  const announcedWriteCount = readUint32LE(data, 8)
  const cursor = new ByteCursor(data.subarray(headerSize), location)
  const entries: LevelDbEntry[] = []
  while (!cursor.done) {
    const writeType = cursor.byte()
    if (writeType > 1) throw new ReplicatedLogDamageError(location, `a write is of the unknown kind ${writeType}`)
    const latin1Key = decodeLatin1(cursor.prefixed())
    const value = writeType === 1 ? cursor.prefixed() : undefined
    entries.push({ key: latin1Key, value, sequence: firstSequence + BigInt(entries.length), place: location })
  }
  if (entries.length !== announcedWriteCount)
    throw new ReplicatedLogDamageError(location, `announces ${announcedWriteCount} writes and holds ${entries.length}`)
  return { sequence: firstSequence, entries }
}
