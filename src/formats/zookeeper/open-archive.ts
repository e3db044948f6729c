// Opens a tar of ZooKeeper files that can be read several times.
import { createHash } from 'node:crypto'
import { readTarEntries } from '../tar.ts'
import type { ZookeeperDataFiles } from './data-files.ts'

interface Seen {
  readonly changedAt: number | undefined
  readonly sha256: string
}

/**
 * Reads the uncompressed tar once and hashes each file. A store may return different bytes later, so reading a file
 * again, even in part, throws at the end if it changed.
 * @throws any error from reading
 */
export async function openZookeeperArchive(openStream: () => AsyncIterable<unknown>): Promise<ZookeeperDataFiles> {
  const files = new Map<string, Seen>()
  for await (const entry of readTarEntries(openStream())) {
    const { name, type, mtime } = entry.header
    if (type !== 'file' || files.has(name)) {
      entry.resume()
      continue
    }
    const hash = createHash('sha256')
    for await (const piece of entry) if (piece instanceof Uint8Array) hash.update(piece)
    files.set(name, { changedAt: mtime?.getTime(), sha256: hash.digest('hex') })
  }
  return {
    names: [...files.keys()],
    open: name => verifyUnchanged(streamFileFromTar(openStream(), name), name, files.get(name)?.sha256),
    changedAt: name => files.get(name)?.changedAt,
  }
}

export async function* streamFileFromTar(tar: AsyncIterable<unknown>, name: string): AsyncGenerator<Uint8Array> {
  for await (const entry of readTarEntries(tar)) {
    if (entry.header.name === name) {
      for await (const piece of entry) if (piece instanceof Uint8Array) yield piece
      return
    }
    entry.resume()
  }
  throw new Error(`${name} is no longer in the archive`)
}

/** Checks the file's hash. A reader that stops early waits until the rest has been checked too. */
async function* verifyUnchanged(
  bytes: AsyncGenerator<Uint8Array>,
  name: string,
  sha256: string | undefined,
): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256')
  let isBroken = false
  const readChunk = async () => {
    const { done, value } = await bytes.next().catch((error: unknown) => {
      isBroken = true
      throw error
    })
    if (done) return undefined
    hash.update(value)
    return value
  }
  const seeTheRest = async () => {
    while (await readChunk());
    if (hash.digest('hex') !== sha256) throw new Error(`${name} is no longer what it was when it was read before`)
  }
  try {
    for (let piece = await readChunk(); piece; piece = await readChunk()) yield piece
  } finally {
    if (!isBroken) await seeTheRest()
  }
}
