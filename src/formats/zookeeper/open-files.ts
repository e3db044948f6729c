// Opens a folder or an archive of ZooKeeper files for `inspect`.

import { createReadStream } from 'node:fs'
import { readdir, stat } from 'node:fs/promises'
import { join, relative } from 'node:path'
import { pipeline } from 'node:stream'
import { createGunzip, createZstdDecompress } from 'node:zlib'
import { readTarEntries } from '../tar.ts'
import type { ZookeeperDataFiles } from './data-files.ts'
import { streamFileFromTar } from './open-archive.ts'
import { DECOMPRESS_CHUNK_BYTES, readFileChunks } from './read-chunks.ts'

const PIECE_BYTES = 64 * 1024

/** Opens a folder, or a .tar, .tar.gz or .tar.zst. */
export async function openFolderOrArchive(path: string): Promise<ZookeeperDataFiles> {
  if ((await stat(path)).isDirectory()) {
    const names = await filesUnder(path)
    const mtimeMsByName = new Map<string, number>()
    for (const fileName of names) mtimeMsByName.set(fileName, (await stat(join(path, fileName))).mtimeMs)
    return { names, open: fileName => readFileChunks(join(path, fileName)), changedAt: name => mtimeMsByName.get(name) }
  }
  return openTar(path)
}

/** Opens a local archive. It is read again for each file, without checksums, because nobody else changes it. */
async function openTar(path: string): Promise<ZookeeperDataFiles> {
  const mtimeMsByFileName = new Map<string, number | undefined>()
  for await (const tarEntry of readTarEntries(plainTar(path))) {
    if (tarEntry.header.type === 'file') mtimeMsByFileName.set(tarEntry.header.name, tarEntry.header.mtime?.getTime())
    tarEntry.resume()
  }
  return {
    names: [...mtimeMsByFileName.keys()],
    open: fileName => streamFileFromTar(plainTar(path), fileName),
    changedAt: fileName => mtimeMsByFileName.get(fileName),
  }
}

async function filesUnder(folder: string): Promise<string[]> {
  const dirEntries = await readdir(folder, { withFileTypes: true, recursive: true })
  return dirEntries.filter(entry => entry.isFile()).map(entry => relative(folder, join(entry.parentPath, entry.name)))
}

function plainTar(tarPath: string): AsyncIterable<unknown> {
  const stream = createReadStream(tarPath, { highWaterMark: PIECE_BYTES })
  if (/\.(tgz|gz)$/.test(tarPath)) return pipeline(stream, createGunzip({ chunkSize: DECOMPRESS_CHUNK_BYTES }), ignore)
  if (tarPath.endsWith('.zst'))
    return pipeline(stream, createZstdDecompress({ chunkSize: DECOMPRESS_CHUNK_BYTES }), ignore)
  return stream
}

const ignore = () => {}
