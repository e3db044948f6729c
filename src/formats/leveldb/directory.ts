// Reads the live keys and values of a LevelDB directory, without LevelDB.
import { decodeLatin1 } from '../replicated-log/cursor.ts'
import { type FilePosition, ReplicatedLogDamageError } from '../replicated-log/damage.ts'
import type { LevelDbEntry } from './entry.ts'
import { readLevelDbLog } from './log-file.ts'
import { type LevelDbManifest, readLevelDbManifest } from './manifest.ts'
import { readLevelDbTable } from './table.ts'
import { readWriteBatch } from './write-batch.ts'

/** The files of a LevelDB directory: each file's content by its name. */
export type LevelDbFiles = ReadonlyMap<string, Uint8Array>

export interface LevelDbValue {
  readonly value: Uint8Array
  readonly place: FilePosition
}

export interface LevelDbContents {
  /** The live values in key order. Keys have one character per byte. */
  readonly values: ReadonlyMap<string, LevelDbValue>
  /** Writes that were not finished when the files were copied. They are not among the values. */
  readonly tornTails: readonly FilePosition[]
}

/**
 * Reads a LevelDB's current keys and values. For each key the write with the highest sequence number wins, and may be a
 * deletion.
 * @throws ReplicatedLogDamageError if a live file or a write is missing, or a checksum fails
 */
export function readLevelDb(files: LevelDbFiles): LevelDbContents {
  const manifest = currentManifest(files)
  const newestByKey = new Map<string, LevelDbEntry>()
  const keepNewest = (entry: LevelDbEntry) => {
    const oldEntry = newestByKey.get(entry.key)
    if (!oldEntry || entry.sequence > oldEntry.sequence) newestByKey.set(entry.key, entry)
    else if (entry.sequence === oldEntry.sequence && !same(entry, oldEntry)) {
      throw new ReplicatedLogDamageError(
        entry.place,
        `contradicts ${oldEntry.place.file}: two values with sequence number ${entry.sequence}`,
      )
    }
  }

  for (const entry of tableEntries(files, manifest)) keepNewest(entry)
  const logContents = readLogs(files, manifest)
  for (const entry of logContents.entries) keepNewest(entry)

  const sortedEntries = [...newestByKey.values()].sort((a, b) => (a.key < b.key ? -1 : 1))
  const tornTails = [manifest.tornTail, ...logContents.tornTails]
  return {
    values: new Map(sortedEntries.flatMap(({ key, value, place }) => (value ? [[key, { value, place }]] : []))),
    tornTails: tornTails.filter(tail => tail !== undefined),
  }
}

function currentManifest(files: LevelDbFiles): LevelDbManifest {
  const currentFile = files.get('CURRENT')
  if (!currentFile)
    throw new ReplicatedLogDamageError({ file: 'CURRENT' }, 'is missing; without it no LevelDB can be opened')
  const name = /^(MANIFEST-\d+)\n$/.exec(decodeLatin1(currentFile))?.[1]
  if (name === undefined) throw new ReplicatedLogDamageError({ file: 'CURRENT', offset: 0 }, 'does not name a manifest')
  const manifestBytes = files.get(name)
  if (!manifestBytes) throw new ReplicatedLogDamageError({ file: name }, 'is missing, and CURRENT names it')
  return readLevelDbManifest(name, manifestBytes)
}

function* tableEntries(files: LevelDbFiles, manifest: LevelDbManifest): Generator<LevelDbEntry> {
  for (const table of manifest.tables) {
    const stem = String(table.fileNumber).padStart(6, '0')
    const tableFileName = [`${stem}.ldb`, `${stem}.sst`].find(possibleName => files.has(possibleName))
    const tableBytes = tableFileName === undefined ? undefined : files.get(tableFileName)
    if (tableFileName === undefined || !tableBytes) {
      throw new ReplicatedLogDamageError({ file: `${stem}.ldb` }, `is missing, and ${manifest.file} says it is live`)
    }
    for (const entry of readLevelDbTable(tableFileName, tableBytes, table)) {
      if (entry.sequence > manifest.lastSequence)
        throw new ReplicatedLogDamageError(entry.place, `is newer than ${manifest.file}`)
      yield entry
    }
  }
}

/**
 * Reads the live write-ahead logs, and checks that no write is missing: sequence numbers rise by one per write, across
 * logs too (google/leveldb db/db_impl.cc, Write and LogAndApply).
 */
function readLogs(
  files: LevelDbFiles,
  manifest: LevelDbManifest,
): { entries: LevelDbEntry[]; tornTails: (FilePosition | undefined)[] } {
  const { lastSequence } = manifest
  const entries: LevelDbEntry[] = []
  const tornTails: (FilePosition | undefined)[] = []
  let lastBatchEnd: { readonly nextSequence: bigint; readonly filePosition: FilePosition } | undefined

  for (const [index, logFileName] of liveLogs(files, manifest).entries()) {
    const { records, tornTail } = readLevelDbLog(logFileName, files.get(logFileName) ?? new Uint8Array(0))
    tornTails.push(tornTail)
    for (const record of records) {
      const batch = readWriteBatch(record)
      if (lastBatchEnd === undefined && index > 0) {
        // LevelDB starts a new log when the previous one is full. Compacting an empty database also does, briefly; in
        // that case, copy again.
        throw new ReplicatedLogDamageError(
          record.location,
          'the log before this one is live and holds no writes: they are missing',
        )
      }
      const expectedSequence = lastBatchEnd?.nextSequence ?? lastSequence + 1n
      // The first write may have a lower sequence number than expected, because the manifest may be younger than the
      // first log.
      if (lastBatchEnd === undefined ? batch.sequence > expectedSequence : batch.sequence !== expectedSequence) {
        const problem = `writes are missing: sequence number ${batch.sequence} follows, ${expectedSequence} should`
        throw new ReplicatedLogDamageError(record.location, problem)
      }
      lastBatchEnd = { nextSequence: batch.sequence + BigInt(batch.entries.length), filePosition: record.location }
      for (const entry of batch.entries) entries.push(entry)
    }
  }
  if (lastBatchEnd && lastBatchEnd.nextSequence <= lastSequence) {
    const problem = `the last write has sequence number ${lastBatchEnd.nextSequence - 1n}, but ${manifest.file} knew ${lastSequence} already`
    throw new ReplicatedLogDamageError(lastBatchEnd.filePosition, problem)
  }
  return { entries, tornTails }
}

function liveLogs(files: LevelDbFiles, { file, logNumber, prevLogNumber }: LevelDbManifest): string[] {
  const logFiles = [...files.keys()]
    .flatMap(name => (/^\d+\.log$/.test(name) ? [{ name, number: Number.parseInt(name, 10) }] : []))
    .sort((a, b) => a.number - b.number)
  // LevelDB creates a log before the manifest names it, and does not notice if one is gone. Log number 0 means a new
  // database.
  for (const wantedNumber of [prevLogNumber, logNumber]) {
    if (wantedNumber !== 0 && !logFiles.some(log => log.number === wantedNumber)) {
      throw new ReplicatedLogDamageError(
        { file: `${String(wantedNumber).padStart(6, '0')}.log` },
        `is missing, and ${file} says it is live`,
      )
    }
  }
  return logFiles.filter(log => log.number >= logNumber || log.number === prevLogNumber).map(log => log.name)
}

function same(a: LevelDbEntry, b: LevelDbEntry): boolean {
  return a.value === undefined || b.value === undefined ? a.value === b.value : Buffer.compare(a.value, b.value) === 0
}
