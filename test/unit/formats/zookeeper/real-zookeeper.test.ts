// A real server that is being written to is copied hot, ten times; each copy is the exact state at the zxid it names.
// @module-tag heavy

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { openBatchClient } from '../../../../src/clients/zookeeper/batch/client.ts'
import { parseDataFileNames } from '../../../../src/formats/zookeeper/choose-files.ts'
import { decodeZookeeperArchive } from '../../../../src/formats/zookeeper/decode-archive.ts'
import { readTransactionLogsUntilGap } from '../../../../src/formats/zookeeper/follow-logs.ts'
import { rebuildAndVerifyZookeeperTree } from '../../../../src/formats/zookeeper/inspect.ts'
import { openFolderOrArchive } from '../../../../src/formats/zookeeper/open-files.ts'
import { formatZnodeJsonLine } from '../../../../src/formats/zookeeper/print-tree.ts'
import { applyTransaction } from '../../../../src/formats/zookeeper/replay.ts'
import { createInitialZookeeperTree, type Znode } from '../../../../src/formats/zookeeper/tree.ts'
import { hangLimitMs } from '../../../utils/hang-limit.ts'
import { unless } from '../../../utils/needs.ts'
import { dialLoopback, ensembleUnavailable } from '../../clients/zookeeper/ensemble.ts'
import { create } from '../../operations/restore/subtree/real-tree.ts'
import { heldIn, znodesIn } from './printed.ts'
import { reportedZxid, startZookeeper, Writer } from './real-zookeeper.ts'
import { hotCopy, inPieces, scratch } from './run-hot-copy.ts'

const COPIES = 10

test('ten hot copies of a real ZooKeeper under writes are exact', unless(ensembleUnavailable), async () => {
  const root = scratch()
  const server = await startZookeeper(root)
  const writers = [new Writer(server.port), new Writer(server.port)]
  const copies: { archive: Buffer; zxid: bigint; fuzzEnd: bigint; written: number }[] = []
  try {
    for (let copy = 0; copy < COPIES; copy++) {
      const answered = () => writers.reduce((sum, writer) => sum + writer.answered, 0)
      const before = answered()
      await vi.waitUntil(() => answered() > before + 400, { timeout: hangLimitMs })
      let fuzzEnd = 0n
      const { exit, archive, stderr } = await hotCopy(root, async () => {
        fuzzEnd = await reportedZxid(server.port)
      })
      expect(exit, stderr).toBe(0)
      const contents = await decodeZookeeperArchive(inPieces(archive, 65_536), { fuzzEnd })
      expect(contents).toMatchObject({ exactAt: contents.lastZxid, hasGap: false })
      expect(contents.lastZxid >= fuzzEnd).toBe(true)
      copies.push({ archive, zxid: contents.lastZxid, fuzzEnd, written: answered() - before })
    }
    for (const writer of writers) await writer.stop()
  } finally {
    await server.stop()
  }
  expect(copies.every(({ written }) => written > 400)).toBe(true)

  // The server's own logs, replayed from its first transaction on, are the truth beside each copy.
  const { names, open } = await openFolderOrArchive(root)
  const tree = createInitialZookeeperTree('3.6')
  const truth = new Map(copies.map(({ zxid }) => [zxid, '']))
  await readTransactionLogsUntilGap({
    base: 0n,
    logs: parseDataFileNames(names).logs,
    open,
    onTransaction: transaction => {
      applyTransaction(tree, transaction, '3.6')
      if (truth.has(transaction.zxid)) truth.set(transaction.zxid, lines(heldIn(tree.znodes)))
    },
  })
  for (const { archive, zxid, fuzzEnd } of copies) {
    const file = join(scratch(), 'files.tar')
    writeFileSync(file, archive)
    const copied = await rebuildAndVerifyZookeeperTree(await openFolderOrArchive(file), { fuzzEnd })
    expect(copied).toMatchObject({ claim: 'exact', zxid, state: { rules: '3.6' } })
    if (copied.claim !== 'none') expect(lines(await znodesIn(copied))).toBe(truth.get(zxid))
  }
})

const lines = (znodes: Iterable<[string, Znode]>): string =>
  [...znodes]
    .map(([key, znode]) => formatZnodeJsonLine(key, znode, '3.6'))
    .toSorted()
    .join('\n')

test.each(['US-ASCII', 'ISO-8859-1'])(
  'a healthy server whose locale is not UTF-8 (%s) is believed, whatever its znodes are called',
  unless(ensembleUnavailable),
  async encoding => {
    const root = scratch()
    const server = await startZookeeper(root, [`-Dfile.encoding=${encoding}`])
    try {
      const pipe = await openBatchClient({
        endpoints: [{ name: 'scratch', connect: within => dialLoopback(server.port, within) }],
        timeoutMs: 10_000,
      })
      for (const name of ['/\u00e9t\u00e9', '/\u65e5\u672c', '/plain'])
        await create(pipe, Buffer.from(name).toString('latin1'))
      await pipe.close()
    } finally {
      await server.stop()
    }

    const found = await rebuildAndVerifyZookeeperTree(await openFolderOrArchive(root))
    expect(found).toMatchObject({ claim: 'exact', notes: [] })
  },
)
