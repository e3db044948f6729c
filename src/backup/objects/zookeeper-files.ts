// Backs up the ZooKeeper files of one master.
// Each copy is exact at a zxid, which the manifest names together with whether it was committed.

import { setTimeout as wait } from 'node:timers/promises'
import { Failed } from '../../base/errors.ts'
import { lowerZxid } from '../../formats/zookeeper/choose-files.ts'
import { hex, type Note } from '../../formats/zookeeper/damage.ts'
import {
  type ArchiveContents,
  type ArchiveOptions,
  decodeZookeeperArchive,
} from '../../formats/zookeeper/decode-archive.ts'
import { zookeeperCopyScript } from '../../formats/zookeeper/hot-copy.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ContentOf } from '../../store/content.ts'
import { inDataFolders } from '../../survey/in-data-folders.ts'
import { committedAtRest } from '../../survey/zookeeper-at-rest.ts'
import { serverState } from '../../survey/zookeeper-server.ts'
import { zookeeperOn } from '../../world/kind.ts'
import type { World } from '../../world/world.ts'
import { decodeWhileCopying } from './decode-while-copying.ts'
import { shownZnode } from './shown-znode.ts'
import { idleWithin, type OpenSource } from './source.ts'
import { stoppedCopy } from './stopped-copy.ts'

/** From a running server. */
export const zookeeperFiles: OpenSource = async (world, { from }, signal) => {
  // A server logs before it applies, and logs are copied last: the copy must reach this zxid.
  const { zxid: before, version, znodes: served } = await serverState(world, from)
  // Later versions write a snapshot when they start.
  const anyEpoch = version?.startsWith('3.4.') === true
  const { bytes, begun } = askOnFirstByte(await hotCopy(world, from, signal, anyEpoch), () => serverState(world, from))
  return read(bytes, from, { fuzzEnd: before }, async (exactAt, copy) => {
    if (anyEpoch) requireFirstLog(from, copy, served)
    await committed(world, from, exactAt)
    const { zxid: linked, znodes } = await begun
    const fuzzEnd = hex(lowerZxid(linked, exactAt))
    return { serverVersion: version ?? 'unknown', fuzzEnd, committed: 'yes', ...(znodes !== undefined && { znodes }) }
  })
}

/** Logs that begin after an election, with no snapshot, are whole if they make every znode that the server has. */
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
 * The snapshot may have been completed after the copy was ordered. It is linked before the first
 * byte arrives, so what the server reports from then on is newer than all that is in it.
 */
function askOnFirstByte<T>(copy: AsyncIterable<Uint8Array>, ask: () => Promise<T>) {
  const { promise: begun, resolve } = Promise.withResolvers<T>()
  begun.catch(() => {}) // reported to those who await it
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
 * Without a quorum. Even a server that runs applies nothing then. The snapshot's fuzz end is
 * unknown, but never after the exact state.
 */
export const zookeeperFilesAtRest: OpenSource = async (world, { from }, signal) => {
  const stdout = await hotCopy(world, from, signal)
  return read(stdout, from, { fuzzEnd: 'at rest' }, async exactAt => ({
    serverVersion: 'unknown',
    fuzzEnd: hex(exactAt),
    atRest: true,
    committed: await committedAtRest(world, exactAt),
  }))
}

/** From a stopped server's copy. It runs again, and knows if its last change was committed. */
export const zookeeperFilesStopped: OpenSource = async (world, { from }, signal, run) => {
  const stdout = await stoppedCopy(world, from, 'zookeeper', run, signal)
  return read(stdout, from, { fuzzEnd: 'at rest' }, async exactAt => {
    const { zxid, version, znodes } = await serverState(world, from)
    // A single server starts a new epoch by itself and takes nothing back.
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

/** A tar of the files of a running server. */
export async function hotCopy(
  world: World,
  from: NodeName,
  signal?: AbortSignal,
  anyEpoch = false,
): Promise<AsyncIterable<Uint8Array>> {
  const host = await world.hosts.host(from)
  const server = zookeeperOn(world, from)
  const options = {
    purpose: "copying ZooKeeper's files",
    as: server,
    args: [server.root],
    idleWithin,
    ...(signal && { signal }),
  }
  return host.stream(inDataFolders(server, `anyEpoch=${anyEpoch ? 'yes' : ''}\n${zookeeperCopyScript}`), options)
}

type Asked = Pick<ContentOf<'zookeeper-files'>, 'serverVersion' | 'fuzzEnd' | 'committed' | 'znodes'> & {
  readonly atRest?: true
}

/** `ask` runs once the copy is known to be exact, and may refuse it. */
function read(
  stdout: AsyncIterable<Uint8Array>,
  from: NodeName,
  options: ArchiveOptions,
  ask: (exactAt: bigint, copy: ArchiveContents) => Promise<Asked>,
) {
  const { plain, result } = decodeWhileCopying(stdout, async copy => {
    const of = await decodeZookeeperArchive(copy, options)
    const { exactAt, notes } = of
    if (exactAt === undefined)
      throw new Failed(`ZooKeeper's files of ${from} are not exact: ${notes.map(sayNote).join('; ')}`)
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
    }
  })
  return { plain, content: result }
}

export const sayNote = ({ file, offset, expected, saw }: Note): string =>
  `${file} at byte ${offset}: expected ${expected}, saw ${saw}`

const committedWithin = 10_000

/**
 * The end of one server's log may hold proposals that a new leader takes back. Once the server
 * itself reports this zxid in the same epoch, it was committed.
 */
async function committed(world: World, node: NodeName, exactAt: bigint): Promise<void> {
  const until = performance.now() + committedWithin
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
