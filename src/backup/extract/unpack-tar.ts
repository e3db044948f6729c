// Unpacks an untrusted tar into a new folder. It creates only folders and regular files, so no path can lead out of it.
import { link, mkdir, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path/posix'
import { OperationError } from '../../base/errors.ts'
import { readTarEntries } from '../../formats/tar.ts'

export const privateFolderMode = 0o700
export const privateFileMode = 0o600

/** Counts the folders that a name implies, too. A genconf with `serve` has a few hundred. */
const defaultMaxPaths = 100_000
/** PATH_MAX of Linux. */
const maxNameLength = 4096

export interface UnpackedTar {
  readonly files: number
  readonly bytes: number
  /** The names of symbolic links, devices and pipes, which are not created. */
  readonly skipped: readonly string[]
}

/** Returns the path below the folder; `.` is the folder itself. */
function toRelativePath(entryName: string): string {
  const segments = entryName.split('/').filter(segment => segment !== '' && segment !== '.')
  if (entryName.startsWith('/') || segments.includes('..'))
    throw new OperationError(`${JSON.stringify(entryName)} in it would lead out of the folder`)
  return segments.join('/') || '.'
}

/**
 * Creates `targetFolder`, and reads `tarStream` to its end. Owners and modes are dropped, except that programs stay executable.
 * @throws OperationError for an archive that is unsafe; what reading `tarStream` throws; errors of the file system
 */
export async function unpackTar(
  tarStream: AsyncIterable<Uint8Array>,
  targetFolder: string,
  maxPaths = defaultMaxPaths,
): Promise<UnpackedTar> {
  const createdFolders = new Set(['.'])
  const files = new Set<string>()
  const skippedPaths: string[] = []
  let writtenBytes = 0

  function assertNewPath(path: string): void {
    if (files.has(path) || createdFolders.has(path)) throw new OperationError(`${JSON.stringify(path)} is in it twice`)
    if (createdFolders.size + files.size + skippedPaths.length > maxPaths)
      throw new OperationError(`it has more than ${maxPaths} files and folders`)
  }

  async function ensureFolder(path: string): Promise<void> {
    if (createdFolders.has(path)) return
    await ensureFolder(dirname(path))
    assertNewPath(path)
    await mkdir(join(targetFolder, path), { mode: privateFolderMode })
    createdFolders.add(path)
  }

  await mkdir(targetFolder, { mode: privateFolderMode })
  for await (const tarEntry of readTarEntries(tarStream)) {
    const { name, type, linkname, mode = 0, size = 0 } = tarEntry.header
    if (name.length > maxNameLength) throw new OperationError(`a name in it has ${name.length} characters`)
    const path = toRelativePath(name)
    if (type !== 'file') tarEntry.resume()
    if (type === 'directory') {
      await ensureFolder(path)
      continue
    }
    assertNewPath(path)
    if (type !== 'file' && type !== 'link') {
      skippedPaths.push(path)
      continue
    }
    await ensureFolder(dirname(path))
    if (type === 'link') {
      // `tar -h` stores a file that two symbolic links lead to once, and then a hard link to it.
      const original = toRelativePath(linkname ?? '')
      if (!files.has(original)) throw new OperationError(`${JSON.stringify(name)} in it is a link to no file before it`)
      await link(join(targetFolder, original), join(targetFolder, path))
    } else {
      await writeFile(join(targetFolder, path), tarEntry as AsyncIterable<Uint8Array>, {
        flag: 'wx',
        mode: mode & 0o111 ? 0o700 : privateFileMode,
      })
      writtenBytes += size
    }
    files.add(path)
  }
  return { files: files.size, bytes: writtenBytes, skipped: skippedPaths }
}
