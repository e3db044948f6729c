// Checks that a copy of ZooKeeper's files produces the tree that its digests describe. A restore refuses any other
// copy.

import { OperationError } from '../../base/errors.ts'
import { type SpilledBytes, SpillFile } from '../../formats/spill-file.ts'
import type { DamageNote } from '../../formats/zookeeper/damage.ts'
import {
  type DecodeArchiveOptions,
  decodeZookeeperArchive,
  type ZookeeperArchiveSummary,
} from '../../formats/zookeeper/decode-archive.ts'
import { rebuildAndVerifyZookeeperTree } from '../../formats/zookeeper/inspect.ts'
import { spillZookeeperArchive } from '../../formats/zookeeper/open-archive.ts'

export class TreeDigestMismatchError extends OperationError {}

export const formatZookeeperDamageNote = ({ file, offset, expected: expectedText, saw }: DamageNote): string =>
  `${file} at byte ${offset}: expected ${expectedText}, saw ${saw}`

interface DigestOptions extends DecodeArchiveOptions {
  /** A copy up to this size is kept in memory while it is streamed. With 0, nothing is kept. */
  readonly maxKeptBytes: number
  /** If set, a larger copy is kept in a temporary file. On a fast line, that costs more than the rare second copy. */
  readonly isFar?: boolean | undefined
  /** Copies the same files once more, if they were not kept. Their logs may have grown. */
  readonly copyAgain?: () => Promise<AsyncIterable<Uint8Array>>
}

const maxSecondCopyBytes = 256 * 1024 * 1024

/**
 * Works like `decodeZookeeperArchive`. If the digests in the files don't confirm each other, it also builds the tree,
 * which needs the files a second time.
 * @throws TreeDigestMismatchError
 */
export async function decodeArchiveAndCheckTreeDigest(
  archiveStream: AsyncIterable<Uint8Array>,
  options: DigestOptions,
): Promise<ZookeeperArchiveSummary> {
  const spillFile = new SpillFile()
  try {
    return await decodeAndCheck(archiveStream, options, spillFile)
  } finally {
    spillFile.close()
  }
}

async function decodeAndCheck(
  archiveStream: AsyncIterable<Uint8Array>,
  { fuzzEnd, maxKeptBytes, isFar, copyAgain }: DigestOptions,
  spillFile: SpillFile,
): Promise<ZookeeperArchiveSummary> {
  let keptChunks: (Buffer | SpilledBytes)[] | undefined = []
  let archiveBytes = 0
  async function* keep(): AsyncGenerator<Uint8Array> {
    for await (const chunk of archiveStream) {
      archiveBytes += chunk.length
      const maySpill = maxKeptBytes > 0 && isFar && archiveBytes <= maxSecondCopyBytes
      const kept =
        keptChunks && (archiveBytes <= maxKeptBytes ? Buffer.from(chunk) : maySpill && spillFile.tryToWrite(chunk))
      if (kept) keptChunks?.push(kept)
      else if (keptChunks) {
        keptChunks = undefined
        spillFile.close()
      }
      yield chunk
    }
  }
  async function* readKept(): AsyncGenerator<Uint8Array> {
    for (let kept = keptChunks?.shift(); kept; kept = keptChunks?.shift())
      yield Buffer.isBuffer(kept) ? kept : spillFile.read(kept)
  }
  const archiveSummary = await decodeZookeeperArchive(keep(), { fuzzEnd })
  const { exactAt, digestVerdict } = archiveSummary
  if (exactAt === undefined || digestVerdict === 'none' || digestVerdict === 'matches') return archiveSummary
  const isKept = keptChunks !== undefined
  const secondStream = isKept ? readKept() : archiveBytes <= maxSecondCopyBytes && (await copyAgain?.())
  if (!secondStream) {
    if (digestVerdict === 'differs' && copyAgain)
      throw new TreeDigestMismatchError("its snapshot has another tree digest than the leader's")
    return archiveSummary
  }
  const dataFiles = await spillZookeeperArchive(secondStream, 2 * maxSecondCopyBytes)
  const rebuiltTree = await rebuildAndVerifyZookeeperTree(dataFiles, isKept ? { upTo: exactAt, fuzzEnd: exactAt } : {})
  if (rebuiltTree.claim === 'none') dataFiles.close?.()
  else rebuiltTree.state.close()
  if (rebuiltTree.claim === 'exact') return archiveSummary
  throw new TreeDigestMismatchError(
    `it makes a wrong tree: ${rebuiltTree.notes.map(formatZookeeperDamageNote).join('; ')}`,
  )
}
