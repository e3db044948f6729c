// Checks that a copy of ZooKeeper's files produces the tree that its digests describe. A restore refuses any other
// copy.
import { Readable } from 'node:stream'
import { Failed } from '../../base/errors.ts'
import { holdInMemory } from '../../cluster/discovery/zookeeper-copy.ts'
import type { Note } from '../../formats/zookeeper/damage.ts'
import {
  type ArchiveContents,
  type ArchiveOptions,
  decodeZookeeperArchive,
} from '../../formats/zookeeper/decode-archive.ts'
import { inspect } from '../../formats/zookeeper/inspect.ts'

export class WrongTreeError extends Failed {}

export const sayNote = ({ file, offset, expected, saw }: Note): string =>
  `${file} at byte ${offset}: expected ${expected}, saw ${saw}`

interface DigestOptions extends ArchiveOptions {
  /** A copy up to this size is kept in memory while it is streamed. */
  readonly maxKeptBytes: number
  /** Copies the same files once more. Their logs may have grown. */
  readonly copyAgain?: () => Promise<AsyncIterable<Uint8Array>>
}

const maxSecondCopyBytes = 256 * 1024 * 1024

/**
 * Works like `decodeZookeeperArchive`. If the digests in the files don't confirm each other, it also builds the tree,
 * which needs the files in memory.
 * @throws WrongTreeError
 */
export async function decodeAndCheckDigest(
  archive: AsyncIterable<Uint8Array>,
  { fuzzEnd, maxKeptBytes, copyAgain }: DigestOptions,
): Promise<ArchiveContents> {
  const kept: Uint8Array[] = []
  let sizeBytes = 0
  async function* keep(): AsyncGenerator<Uint8Array> {
    for await (const piece of archive) {
      sizeBytes += piece.length
      if (sizeBytes > maxKeptBytes) kept.length = 0
      else kept.push(Buffer.from(piece))
      yield piece
    }
  }
  const contents = await decodeZookeeperArchive(keep(), { fuzzEnd })
  const { exactAt, digest } = contents
  if (exactAt === undefined || digest === 'none' || digest === 'matches') return contents
  const isKept = sizeBytes <= maxKeptBytes
  const again = isKept ? Readable.from(kept) : sizeBytes <= maxSecondCopyBytes && (await copyAgain?.())
  if (!again) {
    if (digest === 'differs' && copyAgain)
      throw new WrongTreeError("its snapshot has another tree digest than the leader's")
    return contents
  }
  const files = await holdInMemory(again, 2 * maxSecondCopyBytes)
  const found = await inspect(files, isKept ? { upTo: exactAt, fuzzEnd: exactAt } : {})
  if (found.claim === 'exact') return contents
  throw new WrongTreeError(`it makes a wrong tree: ${found.notes.map(sayNote).join('; ')}`)
}
