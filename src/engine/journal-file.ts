// The journal on disk: one file per run, private to its owner.
import { constants } from 'node:fs'
import { copyFile, type FileHandle, mkdir, open, readFile, rename, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { createGroupCommitJournal } from './group-commit.ts'
import { DamagedJournalError, decodeJournal, encodeJournalRecord, type JournalRecord } from './journal.ts'
import type { Clock, Journal } from './ports.ts'

export interface JournalFile extends Journal {
  readonly path: string
  readonly records: readonly JournalRecord[]
  close(): Promise<void>
}

export function getJournalPath(runFolder: string): string {
  return join(runFolder, 'journal.jsonl')
}

/** Creates a journal, or rejects with EEXIST if there is one. Its folder is synced to disk before this returns. */
export async function createJournal(runFolder: string, clock: Pick<Clock, 'now'>): Promise<JournalFile> {
  const firstCreatedFolder = await mkdir(runFolder, { recursive: true, mode: 0o700 })
  const path = getJournalPath(runFolder)
  const fileHandle = await open(path, 'ax', 0o600)
  try {
    await fileHandle.sync()
    await syncFolders(runFolder, firstCreatedFolder)
  } catch (error) {
    await fileHandle.close()
    throw error
  }
  return journalFile(path, fileHandle, [], clock)
}

/**
 * Opens a journal to append to it. An incomplete last line was never acknowledged and is cut off.
 * Rejects with `DamagedJournalError` or `UnknownJournalFormatError`, and leaves the file alone.
 */
export async function openJournal(runFolder: string, clock: Pick<Clock, 'now'>): Promise<JournalFile> {
  const path = getJournalPath(runFolder)
  const fileHandle = await open(path, constants.O_RDWR | constants.O_APPEND)
  try {
    const journalBytes = await fileHandle.readFile()
    const { records, wholeBytes } = decodeJournal(journalBytes, path)
    if (wholeBytes < journalBytes.length) {
      await fileHandle.truncate(wholeBytes)
      await fileHandle.sync()
    }
    return journalFile(path, fileHandle, records, clock)
  } catch (error) {
    await fileHandle.close()
    throw error
  }
}

/** Reads a journal, even while its run is active. Rejects like `openJournal`. */
export async function readJournal(runFolder: string): Promise<readonly JournalRecord[]> {
  const path = getJournalPath(runFolder)
  return decodeJournal(await readFile(path), path).records
}

/**
 * Opens a damaged journal so that its run can be abandoned. Saves a copy of the damaged file (`kept`), and continues
 * from the readable records.
 */
export async function salvageJournal(
  runFolder: string,
  clock: Pick<Clock, 'now'>,
): Promise<{ readonly journal: JournalFile; readonly kept?: string }> {
  try {
    return { journal: await openJournal(runFolder, clock) }
  } catch (error) {
    if (!(error instanceof DamagedJournalError)) throw error
    const path = getJournalPath(runFolder)
    const damagedCopyPath = `${path}.damaged-${clock.now().toISOString().replaceAll(':', '')}`
    await copyFile(path, damagedCopyPath, constants.COPYFILE_EXCL)
    const intactText = error.intactRecords.map(encodeJournalRecord).join('')
    await writeFile(`${path}.new`, intactText, { mode: 0o600, flush: true })
    await syncFile(damagedCopyPath)
    await rename(`${path}.new`, path)
    await syncFile(runFolder)
    return { journal: await openJournal(runFolder, clock), kept: damagedCopyPath }
  }
}

function journalFile(
  path: string,
  fileHandle: FileHandle,
  records: readonly JournalRecord[],
  clock: Pick<Clock, 'now'>,
): JournalFile {
  const { append } = createGroupCommitJournal(fileHandle, records.length, clock)
  return { path, records, append, close: () => fileHandle.close() }
}

/** Syncs the folders that were just created, and the one above them. */
async function syncFolders(runFolder: string, firstCreatedFolder: string | undefined): Promise<void> {
  const topFolder = dirname(firstCreatedFolder ?? runFolder)
  for (let folder = runFolder; ; folder = dirname(folder)) {
    await syncFile(folder)
    if (folder === topFolder || folder === dirname(folder)) return
  }
}

async function syncFile(path: string): Promise<void> {
  const handle = await open(path, 'r')
  try {
    await handle.sync()
  } finally {
    await handle.close()
  }
}
