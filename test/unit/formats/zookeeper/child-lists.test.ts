// The longest list of children is that of the end of the logs, and has the size of a real server's answer.
// @module-tag slow

import { describe, expect, test } from 'vitest'
import { opCodes } from '../../../../src/clients/zookeeper/batch/protocol.ts'
import { dumpAllZnodesThroughApi } from '../../../../src/clients/zookeeper/walk/copy-znodes.ts'
import { ByteSpan } from '../../../../src/formats/zookeeper/byte-range.ts'
import { ChildListTracker } from '../../../../src/formats/zookeeper/child-lists.ts'
import { parseDataFileNames } from '../../../../src/formats/zookeeper/choose-files.ts'
import { decodeZookeeperFiles } from '../../../../src/formats/zookeeper/decode-archive.ts'
import { LastingZnodeTracker } from '../../../../src/formats/zookeeper/lasting-znodes.ts'
import { openFolderOrArchive } from '../../../../src/formats/zookeeper/open-files.ts'
import type { TxnBody } from '../../../../src/formats/zookeeper/transaction.ts'
import { unless } from '../../../utils/needs.ts'
import { ensembleUnavailable } from '../../clients/zookeeper/ensemble.ts'
import { createFlags, toCreate, toDelete, write } from '../../clients/zookeeper/walk/write-load.ts'
import { realServer } from '../../operations/restore/subtree/real-tree.ts'

const span = (text: string) => new ByteSpan(Buffer.from(text), 0, text.length)

const create = (path: string, kind: 'persistent' | 'ephemeral' = 'persistent'): TxnBody => ({
  kind: 'create',
  path: span(path),
  data: null,
  acl: null,
  lifetime: { kind },
  parentCVersion: -1,
})

const remove = (path: string): TxnBody => ({ kind: 'delete', path: span(path) })

test.each<[string, TxnBody, number]>([
  ['a new child', create('/queue/c'), 3],
  ['a child that the snapshot has already', create('/queue/a'), 2],
  ['a deletion', { kind: 'multi', subChanges: [remove('/queue/a')] }, 1],
  ['a deletion that the snapshot has already', remove('/queue/c'), 2],
  ['a multi that failed', { kind: 'multi', subChanges: [create('/queue/c'), { kind: 'error' }] }, 2],
  ['the end of a session', { kind: 'closeSession', paths: [span('/queue/b')] }, 1],
  ['the end of a session on 3.4, which names no znodes', { kind: 'closeSession', paths: null }, 1],
])('a list has the right size after %s', (_what, change, childCount) => {
  const lasting = new LastingZnodeTracker()
  const tracker = new ChildListTracker(lasting)

  for (const each of [create('/queue/a'), create('/queue/b', 'ephemeral'), change]) {
    lasting.apply(each)
    tracker.apply(each, 7n)
  }

  expect(tracker.longest).toEqual({ key: '/queue', answerBytes: 88 + 5 * childCount })
})

describe('on a real server', unless(ensembleUnavailable), () => {
  const server = realServer({ settings: ['snapCount=1500'] })

  test('the files and a copy through the API both give the size of its answer', async () => {
    const [client, leaving] = [await server.pipe(), await server.pipe()]
    const listPaths = (prefix: string, count: number) => Array.from({ length: count }, (_, at) => `${prefix}${at}`)
    const umlaut = Buffer.from('ä').toString('latin1')
    const [drained, kept] = [
      listPaths('/drained/a-much-longer-name-', 1000),
      listPaths(`/queue/entry-${umlaut}-`, 1000),
    ]
    await write(client, toCreate('/drained'), toCreate('/queue'), toCreate('/queue/mine', '', createFlags.ephemeral))
    await write(leaving, toCreate('/queue/theirs', '', createFlags.ephemeral))
    await write(client, ...[...drained, ...kept].map(path => toCreate(path)), ...drained.slice(10).map(toDelete))
    await leaving.close()

    const answer = await client.call(opCodes.getChildren2, 'list', to => to.string('/queue').boolean(false))
    const replyHeaderBytes = 16
    const expected = { key: '/queue', answerBytes: replyHeaderBytes + answer.left }

    const dump = await dumpAllZnodesThroughApi(work => work(client), new AbortController().signal)
    expect(dump.longestChildList).toEqual(expected)

    const files = await openFolderOrArchive(server.member.dataDir)
    const { snapshots, logs } = parseDataFileNames(files.names)
    // The newest one may still be written.
    const [snapshot] = snapshots.filter(({ zxid }) => zxid > 0n).toSorted((a, b) => Number(a.zxid - b.zxid))
    const names = [snapshot?.file ?? '', ...logs.map(({ file }) => file)]
    const summary = await decodeZookeeperFiles({ ...files, names }, { fuzzEnd: client.zxid })
    expect(summary.longestChildList).toEqual(expected)
  })
})
