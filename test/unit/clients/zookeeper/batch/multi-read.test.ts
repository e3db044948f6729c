// Reads of many znodes, from real servers that limit a multiRead.
// @module-tag heavy

import { Duplex } from 'node:stream'
import { beforeAll, describe, expect, test } from 'vitest'
import { type BatchClient, openBatchClient } from '../../../../../src/clients/zookeeper/batch/client.ts'
import { findAcceptedZnodeCount } from '../../../../../src/clients/zookeeper/batch/multi-read.ts'
import { opCodes } from '../../../../../src/clients/zookeeper/batch/protocol.ts'
import { zookeeperErrorCodes } from '../../../../../src/clients/zookeeper/session/errors.ts'
import { FrameSplitter } from '../../../../../src/clients/zookeeper/session/frames.ts'
import { defaultCutLimits } from '../../../../../src/clients/zookeeper/walk/copy-with-watch.ts'
import { dumpAllZnodesThroughApi } from '../../../../../src/clients/zookeeper/walk/copy-znodes.ts'
import { newestRelease } from '../../../../lab/zookeeper-releases.ts'
import { hangLimitMs } from '../../../../utils/hang-limit.ts'
import { unless } from '../../../../utils/needs.ts'
import { realServer, restored, wantedOf, znode } from '../../../operations/restore/subtree/real-tree.ts'
import { type EnsembleMember, ensembleUnavailable } from '../ensemble.ts'
import { findDifferencesFromFiles, toCreate, toLines, toMulti, toSet, write } from '../walk/write-load.ts'

/** The offsets of a request's type and of an answer's error, in their frames. */
const typeOffset = 8
const errorOffset = 16

const listPaths = (parent: string, count: number) => Array.from({ length: count }, (_, at) => `${parent}/${at}`)

/** Runs before a packet of requests reaches the server. `type` is that of its first request. */
type Interference = (type: number) => Promise<void> | undefined

async function copy(member: EnsembleMember, interfere: Interference) {
  let refusedCount = 0

  async function connect(timeoutMs: number): Promise<Duplex> {
    const far = await member.connect(timeoutMs)
    const near = new Duplex({
      read() {},
      write(packet: Buffer, _encoding, done) {
        Promise.resolve(interfere(packet.readInt32BE(typeOffset))).then(() => far.write(packet, () => done()), done)
      },
      destroy(error, done) {
        far.destroy()
        done(error)
      },
    })
    const splitter = new FrameSplitter()
    far.on('data', (chunk: Buffer) => {
      for (const frame of splitter.push(chunk))
        if (frame.readInt32BE(errorOffset) === zookeeperErrorCodes.badArguments) refusedCount++
      near.push(chunk)
    })
    far.on('error', error => near.destroy(error))
    return near
  }

  const dump = await dumpAllZnodesThroughApi(
    async work => {
      const client = await openBatchClient({ endpoints: [{ name: 'zk1', connect }], timeoutMs: hangLimitMs })
      return work(client).finally(() => client.close())
    },
    new AbortController().signal,
    { limits: { ...defaultCutLimits, timeoutMs: Number.POSITIVE_INFINITY, maxRounds: 4 } },
  )
  const differences = await findDifferencesFromFiles(await toLines(dump.bytes()), member.dataDir)
  return { claim: dump.claim, differences, refusedCount }
}

/** Writes each znode twice, which makes it a busy one. */
const setTwice = (writer: BatchClient, paths: readonly string[], dataBytes = 1) =>
  write(writer, ...[...paths, ...paths].map(path => toSet(path, 'x'.repeat(dataBytes))))

/** Makes these znodes busy while the tree is first read, and not later. */
function busyOnce(writer: BatchClient, paths: readonly string[], dataBytes?: number): Interference {
  let isDone = false
  return type => {
    if (isDone || type !== opCodes.multiRead) return undefined
    isDone = true
    return setTwice(writer, paths, dataBytes)
  }
}

function serverWithZnodes(settings: readonly string[], count: number) {
  const server = realServer({ release: newestRelease, settings })
  const paths = listPaths('/busy', count)
  let writer: BatchClient
  beforeAll(async () => {
    writer = await server.pipe()
    await write(writer, toMulti(['/busy', ...paths].map(path => toCreate(path))))
  })
  return { server, paths, getWriter: () => writer }
}

describe('with the default limits', unless(ensembleUnavailable), () => {
  const { server, paths, getWriter } = serverWithZnodes([], 1500)

  test('the server takes 1,000 znodes at once', async () => {
    expect(await findAcceptedZnodeCount(getWriter(), 2000)).toBe(1000)
  })

  test('a copy of more busy znodes than that is exact, and no request is refused', async () => {
    const copied = await copy(server.member, busyOnce(getWriter(), paths))

    expect(copied).toMatchObject({ claim: { claim: 'exact' }, differences: [], refusedCount: 0 })
  })
})

describe('with multiRead.maxOps=30', unless(ensembleUnavailable), () => {
  const { server, paths, getWriter } = serverWithZnodes(['multiRead.maxOps=30'], 1200)

  test('a copy is exact if the busy znodes come to rest', async () => {
    const copied = await copy(server.member, busyOnce(getWriter(), paths))

    expect(copied).toMatchObject({ claim: { claim: 'exact' }, differences: [] })
    expect(copied.refusedCount).toBeGreaterThan(0)
  })

  test('the count that the server takes is found exactly', async () => {
    expect(await findAcceptedZnodeCount(getWriter(), 1000)).toBe(30)
    expect(await findAcceptedZnodeCount(getWriter(), 7)).toBe(7)
  })

  test('a copy names every znode that it could not prove, also more than 1,000', async () => {
    const writer = getWriter()
    const setAll = toMulti(paths.map(path => toSet(path, 'new')))
    let previousType = 0

    // After a cut, the other znodes are read with getData.
    const { claim, differences } = await copy(server.member, type => {
      const isDue = type !== previousType && (type === opCodes.getData || type === opCodes.multiRead)
      previousType = type
      return isDue ? write(writer, setAll) : undefined
    })

    expect(differences.length).toBeGreaterThan(1000)
    expect(claim).toMatchObject({ claim: 'except', changedPaths: expect.arrayContaining(differences) })
  })

  test('a restore compares and changes all znodes', async () => {
    const wanted = wantedOf(
      ['/busy', ...paths].map(path => znode(path)),
      '/busy',
    )

    expect(await restored(getWriter(), wanted)).toMatchObject({ created: 0, set: paths.length + 1 })
    expect(await restored(getWriter(), wanted)).toMatchObject({ created: 0, set: 0 })
  })
})

describe('with multiRead.maxResponseBytes=10000', unless(ensembleUnavailable), () => {
  const { server, paths, getWriter } = serverWithZnodes(['multiRead.maxResponseBytes=10000'], 40)

  test.each([
    ['together', 1000],
    ['each', 20_000],
  ])('a copy is exact if the busy znodes have more data than that, %s', async (_how, dataBytes) => {
    const copied = await copy(server.member, busyOnce(getWriter(), paths, dataBytes))

    expect(copied).toMatchObject({ claim: { claim: 'exact' }, differences: [] })
    expect(copied.refusedCount).toBeGreaterThan(0)
  })
})
