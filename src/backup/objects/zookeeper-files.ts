// Backs up the ZooKeeper files of one master.
// Each copy is exact at a zxid, which the manifest names together with whether it was committed.

import { setTimeout as wait } from 'node:timers/promises'
import { Failed } from '../../base/errors.ts'
import { masterNames, type World } from '../../cluster/context/world.ts'
import { committedAtRest } from '../../cluster/discovery/zookeeper-at-rest.ts'
import { hotCopy } from '../../cluster/discovery/zookeeper-copy.ts'
import { serverState } from '../../cluster/discovery/zookeeper-server.ts'
import { lowerZxid } from '../../formats/zookeeper/choose-files.ts'
import { hex } from '../../formats/zookeeper/damage.ts'
import type { ArchiveContents, ArchiveOptions } from '../../formats/zookeeper/decode-archive.ts'
import { hasTreeDigest } from '../../formats/zookeeper/tree-digest.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ContentOf } from '../../store/content.ts'
import { decodeWhileCopying } from './decode-while-copying.ts'
import { shownZnode } from './shown-znode.ts'
import type { OpenSource, Source } from './source.ts'
import { stoppedCopy } from './stopped-copy.ts'
import { decodeAndCheckDigest, sayNote, WrongTreeError } from './zookeeper-digest.ts'
import { type ChosenSource, chooseSource, rejectSource } from './zookeeper-source.ts'

/** Copies ZooKeeper's files from a running server. */
export const zookeeperFiles: OpenSource = async (world, object, signal) => {
  const source = await chooseSource(world, object, signal)
  const { from } = source
  // A server logs before it applies, and logs are copied last: the copy must reach this zxid.
  const { zxid: before, version, znodes: served } = await serverState(world, from)
  // Versions after 3.4 write a snapshot when they start.
  const anyEpoch = version?.startsWith('3.4.') === true
  const copyAgain = () => hotCopy(world, from, signal, anyEpoch)
  const { bytes, begun } = askOnFirstByte(await copyAgain(), () => serverState(world, from))
  return read(world, bytes, { ...source, fuzzEnd: before, version, copyAgain }, async (exactAt, copy) => {
    if (anyEpoch) requireFirstLog(from, copy, served)
    await committed(world, from, exactAt)
    const { zxid: linked, znodes } = await begun
    const fuzzEnd = hex(lowerZxid(linked, exactAt))
    return { serverVersion: version ?? 'unknown', fuzzEnd, committed: 'yes', ...(znodes !== undefined && { znodes }) }
  })
}

/**
 * Checks a copy that has no snapshot and whose logs begin after an election. It is complete if the logs create every
 * znode that the server has.
 */
function requireFirstLog(
  from: NodeName,
  { znodesInLogs, znodesAtFuzzEnd, firstZxid = 0n }: ArchiveContents,
  served: number | undefined,
): void {
  // 3.4 counts the root twice (apache/zookeeper DataTree).
  if (znodesInLogs === undefined || firstZxid >> 32n <= 1n || (served && znodesAtFuzzEnd === served - 1)) return
  throw new Failed(
    `${from} has no snapshot, and its logs from ${hex(firstZxid)} on don't make the znodes that it serves`,
  )
}

/**
 * Calls `ask` when the first byte arrives. A snapshot may be completed after the copy was requested, but it is
 * hard-linked before the first byte, so the server's state from then on is newer than all of the snapshot.
 */
function askOnFirstByte<T>(copy: AsyncIterable<Uint8Array>, ask: () => Promise<T>) {
  const { promise: begun, resolve } = Promise.withResolvers<T>()
  begun.catch(() => {}) // Callers that await the promise still get the error.
  async function* bytes() {
    let asked = false
    for await (const piece of copy) {
      if (!asked) resolve(ask())
      asked = true
      yield piece
    }
  }
  return { bytes: bytes(), begun }
}

/**
 * Copies ZooKeeper's files when there is no quorum, so even a running server applies nothing. The snapshot's fuzz end
 * is unknown, but never later than the exact state.
 */
export const zookeeperFilesAtRest: OpenSource = async (world, { from }, signal) => {
  const copyAgain = () => hotCopy(world, from, signal)
  return read(world, await copyAgain(), { from, marks: {}, fuzzEnd: 'at rest', copyAgain }, async exactAt => ({
    serverVersion: 'unknown',
    fuzzEnd: hex(exactAt),
    atRest: true,
    committed: await committedAtRest(world, exactAt),
  }))
}

/**
 * Reads the copy made while the server was stopped. The server is running again by now, and knows whether its last
 * change was committed.
 */
export const zookeeperFilesStopped: OpenSource = async (world, { from }, signal, run) => {
  const source = await chooseSource(world, { from }, signal, masterNames(world))
  const copyAgain = () => stoppedCopy(world, from, 'zookeeper', run, signal)
  return read(world, await copyAgain(), { ...source, fuzzEnd: 'at rest', copyAgain }, async exactAt => {
    const { zxid, version, znodes } = await serverState(world, from)
    // A single server starts a new epoch by itself and never rolls back a transaction.
    const alone = world.file.masters.length === 1
    if (!alone && zxid >> 32n === exactAt >> 32n) await committed(world, from, exactAt)
    const known = alone || zxid >> 32n === exactAt >> 32n
    return {
      serverVersion: version ?? 'unknown',
      fuzzEnd: hex(exactAt),
      atRest: true,
      ...(znodes !== undefined && { znodes }),
      committed: known ? 'yes' : await committedAtRest(world, exactAt),
    }
  })
}

type Asked = Pick<ContentOf<'zookeeper-files'>, 'serverVersion' | 'fuzzEnd' | 'committed' | 'znodes'> & {
  readonly atRest?: true
}

interface Copying extends ChosenSource, ArchiveOptions {
  readonly version?: string | undefined
  readonly copyAgain: () => Promise<AsyncIterable<Uint8Array>>
}

/** Keeping a small copy in memory costs less than fetching it twice. */
const smallCopyBytes = 16 * 1024 * 1024

/** Decodes the copy while it is streamed. `ask` runs once the copy is known to be exact, and may reject it. */
function read(
  world: World,
  stdout: AsyncIterable<Uint8Array>,
  { from, marks, fuzzEnd, version, copyAgain }: Copying,
  ask: (exactAt: bigint, copy: ArchiveContents) => Promise<Asked>,
): Source {
  const maxKeptBytes = hasTreeDigest(version) === false ? 0 : smallCopyBytes
  const { plain, result } = decodeWhileCopying(stdout, async copy => {
    const of = await decodeAndCheckDigest(copy, { fuzzEnd, maxKeptBytes, copyAgain }).catch((error: unknown) => {
      if (!(error instanceof WrongTreeError)) throw error
      rejectSource(world, from)
      throw new Failed(`the copy of ZooKeeper's files of ${from} could not be restored: ${error.message}`)
    })
    const { exactAt, notes } = of
    if (exactAt === undefined) {
      rejectSource(world, from)
      throw new Failed(`ZooKeeper's files of ${from} are not exact: ${notes.map(sayNote).join('; ')}`)
    }
    return {
      kind: 'zookeeper-files' as const,
      from,
      snapshotZxid: hex(of.snapshotZxid),
      exactAt: hex(exactAt),
      ...(await ask(exactAt, of)),
      ...(of.znodesInLogs !== undefined && { fuzzEnd: hex(0n), znodes: of.znodesInLogs }),
      znodesInSnapshot: of.znodesInSnapshot,
      transactions: of.records,
      notes: notes.map(sayNote),
      largestZnode: shownZnode(of.largest),
      ...marks,
    }
  })
  return { from, plain, content: result }
}

const commitTimeoutMs = 10_000

/**
 * Waits until the server reports `exactAt` in the same epoch, which proves that it was committed. The end of one
 * server's log may hold proposals that a new leader rolls back.
 */
async function committed(world: World, node: NodeName, exactAt: bigint): Promise<void> {
  const until = performance.now() + commitTimeoutMs
  for (;;) {
    const { zxid } = await serverState(world, node)
    if (zxid >> 32n !== exactAt >> 32n) {
      throw new Failed(
        `ZooKeeper had a new leader while ${node} was copied (epoch ${zxid >> 32n}, the copy is of ${exactAt >> 32n})`,
      )
    }
    if (zxid >= exactAt) return
    if (performance.now() > until)
      throw new Failed(`${node} has ${hex(exactAt)} in its log but has applied only ${hex(zxid)}`)
    await wait(200)
  }
}
