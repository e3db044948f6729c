// Opens a folder or an archive for `inspect`.

import { readFile, stat } from 'node:fs/promises'
import { basename, dirname, join, relative, resolve } from 'node:path'
import { hasErrorCode, OperationError, usageError } from '../../base/errors.ts'
import { shellQuoteIfNeeded } from '../../base/text/shell-quote.ts'
import type { DamageNote } from '../../formats/zookeeper/damage.ts'
import type { ZookeeperDataFiles } from '../../formats/zookeeper/data-files.ts'
import { openFolderOrArchive } from '../../formats/zookeeper/open-files.ts'
import { type Manifest, ManifestError, manifestFileName, parseManifest } from '../../store/manifest.ts'

const archive = /\.(tar|tar\.gz|tgz|tar\.zst)$/

/** Thrown if an archive can't be read to its end. Nothing in such an archive can be trusted. */
export class BrokenArchiveError extends OperationError {
  override readonly name = 'BrokenArchiveError'
  constructor(archivePath: string, cause: unknown) {
    super(`${basename(archivePath)} can't be read to its end`, { cause })
  }
}

/** True for an operating system error, which names a system call. Any other error means that the archive is damaged. */
const isSystemError = (error: unknown): boolean => error instanceof Error && 'syscall' in error

/**
 * Opens a folder or an archive.
 * @throws DcosctlError USAGE if the path does not exist or is neither
 * @throws BrokenArchiveError, also later while a file is read
 */
export async function openFolderOrArchiveForInspect(path: string): Promise<ZookeeperDataFiles> {
  await requireArchive(path)
  const readOrThrowBroken = async <T>(runRead: () => Promise<T>): Promise<T> => {
    try {
      return await runRead()
    } catch (error) {
      throw isSystemError(error) ? error : new BrokenArchiveError(path, error)
    }
  }
  const dataFiles = await readOrThrowBroken(() => openFolderOrArchive(path))
  async function* open(dataFileName: string): AsyncGenerator<Uint8Array> {
    const chunkIterator = dataFiles.open(dataFileName)[Symbol.asyncIterator]()
    try {
      for (;;) {
        const iteratorResult = await readOrThrowBroken(() => chunkIterator.next())
        if (iteratorResult.done) return
        yield iteratorResult.value
      }
    } finally {
      await chunkIterator.return?.()
    }
  }
  return { ...dataFiles, open }
}

async function requireArchive(path: string): Promise<void> {
  const pathStats = await stat(path).catch((error: unknown) => {
    if (!hasErrorCode(error, 'ENOENT', 'ENOTDIR')) throw error
    throw usageError(`There is no ${path}.`, 'name a folder, or a .tar, .tar.gz or .tar.zst')
  })
  if (path.endsWith('.age')) {
    const decryptedFileName = basename(path, '.age')
    throw usageError(
      `${path} is encrypted.`,
      `age --decrypt --identity KEYFILE --output ${shellQuoteIfNeeded(decryptedFileName)} ${shellQuoteIfNeeded(path)}`,
    )
  }
  if (!pathStats.isDirectory() && !archive.test(path)) {
    throw usageError(
      `${path} is neither a folder nor a .tar, .tar.gz or .tar.zst.`,
      'to see one snapshot or log, name the folder that it is in',
    )
  }
}

/** The information that a backup's manifest has about an archive. */
export interface ArchiveManifestInfo {
  /** The last transaction that may be in the archive's snapshot. */
  readonly fuzzEnd: bigint | undefined
  readonly notes: readonly DamageNote[]
}

/** Looks the archive up in the manifest two folders above it, which exists if the whole backup was downloaded. */
export async function readArchiveManifestInfo(archivePath: string): Promise<ArchiveManifestInfo> {
  const backupFolder = dirname(dirname(resolve(archivePath)))
  const manifestBytes = await readFile(join(backupFolder, manifestFileName)).catch((error: unknown) => {
    if (isSystemError(error)) return undefined
    throw error
  })
  if (!manifestBytes) return nothingRecorded
  try {
    const objectName = relative(backupFolder, resolve(archivePath))
    const manifestEntry = parseManifest(manifestBytes).objects.find(listedObject => listedObject.name === objectName)
    return manifestEntry ? recordedOf(manifestEntry, archivePath, (await stat(archivePath)).size) : nothingRecorded
  } catch (error) {
    if (!(error instanceof ManifestError)) throw error
    return noted({
      file: manifestFileName,
      offset: 0,
      expected: 'the manifest as it was written',
      observed: error.message,
    })
  }
}

const nothingRecorded: ArchiveManifestInfo = { fuzzEnd: undefined, notes: [] }
const noted = (damageNote: DamageNote): ArchiveManifestInfo => ({ fuzzEnd: undefined, notes: [damageNote] })

function recordedOf({ bytes, content }: Manifest['objects'][number], path: string, size: number): ArchiveManifestInfo {
  if (size !== bytes) {
    return noted({
      file: basename(path),
      offset: 0,
      expected: `${bytes} bytes, as ${manifestFileName} says`,
      observed: `${size}`,
    })
  }
  return { fuzzEnd: content.kind === 'zookeeper-files' ? BigInt(content.fuzzEnd) : undefined, notes: [] }
}
