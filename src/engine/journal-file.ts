// The journal on disk: one file per run, private to its owner.
import { constants } from 'node:fs'
import { copyFile, type FileHandle, mkdir, open, readFile, rename, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { createGroupCommitJournal } from './group-commit.ts'
import { DamagedJournalError, decodeJournal, encodeJournalRecord, type JournalRecord } from './journal.ts'
import type { Clock, Journal } from './ports.ts'

export interface JournalFile extends Journal, AsyncDisposable {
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
  const journalPath = getJournalPath(runFolder)
  const journalHandle = await open(journalPath, 'ax', 0o600)
  try {
    await journalHandle.sync()
    await syncFolders(runFolder, firstCreatedFolder)
  } catch (error) {
    await journalHandle.close()
    throw error
  }
  return journalFile(journalPath, journalHandle, [], clock)
}

/**
 * Opens a journal to append to it. An incomplete last line was never acknowledged and is cut off.
 * Rejects with `DamagedJournalError` or `UnknownJournalFormatError`, and leaves the file alone.
 */
export async function openJournal(runFolder: string, clock: Pick<Clock, 'now'>): Promise<JournalFile> {
  const journalPath = getJournalPath(runFolder)
  const journalHandle = await open(journalPath, constants.O_RDWR | constants.O_APPEND)
  try {
    const journalBytes = await journalHandle.readFile()
    const { records, wholeBytes } = decodeJournal(journalBytes, journalPath)
    if (wholeBytes < journalBytes.length) {
      await journalHandle.truncate(wholeBytes)
      await journalHandle.sync()
    }
    return journalFile(journalPath, journalHandle, records, clock)
  } catch (error) {
    await journalHandle.close()
    throw error
  }
}

/** Reads a journal, even while its run is active. Rejects like `openJournal`. */
export async function readJournal(runFolder: string): Promise<readonly JournalRecord[]> {
  const journalPath = getJournalPath(runFolder)
  return decodeJournal(await readFile(journalPath), journalPath).records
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
    const journalPath = getJournalPath(runFolder)
    const damagedCopyPath = `${journalPath}.damaged-${clock.now().toISOString().replaceAll(':', '')}`
    await copyFile(journalPath, damagedCopyPath, constants.COPYFILE_EXCL)
    const intactRecordsText = error.intactRecords.map(encodeJournalRecord).join('')
    await writeFile(`${journalPath}.new`, intactRecordsText, { mode: 0o600, flush: true })
    await syncFile(damagedCopyPath)
    await rename(`${journalPath}.new`, journalPath)
    await syncFile(runFolder)
    return { journal: await openJournal(runFolder, clock), kept: damagedCopyPath }
  }
}

function journalFile(
  journalPath: string,
  fileHandle: FileHandle,
  existingRecords: readonly JournalRecord[],
  clock: Pick<Clock, 'now'>,
): JournalFile {
  const { append } = createGroupCommitJournal(fileHandle, existingRecords.at(-1)?.seq ?? 0, clock)
  const close = () => fileHandle.close()
  return { path: journalPath, records: existingRecords, append, close, [Symbol.asyncDispose]: close }
}

/** Syncs the folders that were just created, and the one above them. */
async function syncFolders(runFolder: string, firstCreatedFolder: string | undefined): Promise<void> {
  const topFolderToSync = dirname(firstCreatedFolder ?? runFolder)
  for (let folderToSync = runFolder; ; folderToSync = dirname(folderToSync)) {
    await syncFile(folderToSync)
    if (folderToSync === topFolderToSync || folderToSync === dirname(folderToSync)) return
  }
}

async function syncFile(fileOrFolderPath: string): Promise<void> {
  await using handle = await open(fileOrFolderPath, 'r')
  await handle.sync()
}
