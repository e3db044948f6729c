// Backs up the ZooKeeper files of one master.
// Each copy is exact at a zxid, which the manifest names together with whether it was committed.

import { setTimeout as wait } from 'node:timers/promises'
import { OperationError } from '../../base/errors.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { streamZookeeperHotCopy } from '../../cluster/discovery/zookeeper-copy.ts'
import {
  describeWhetherZxidWasCommitted,
  isTlsRefused,
  probeQuorum,
} from '../../cluster/discovery/zookeeper-on-disk.ts'
import { fetchZookeeperState } from '../../cluster/discovery/zookeeper-server.ts'
import { minZxid } from '../../formats/zookeeper/choose-files.ts'
import { formatHex } from '../../formats/zookeeper/damage.ts'
import type { DecodeArchiveOptions, ZookeeperArchiveSummary } from '../../formats/zookeeper/decode-archive.ts'
import { serverVersionHasTreeDigest } from '../../formats/zookeeper/tree-digest.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ObjectContentOfKind } from '../../store/content.ts'
import {
  chooseZookeeperMemberToCopyFrom,
  markMemberAsBadCopySource,
  type ZookeeperMemberToCopyFrom,
} from './choose-zookeeper-member.ts'
import { decodeWhileCopying, type ObjectSource, type ObjectSourceOpener } from './object-source.ts'
import { streamCopyTakenWhileStopped } from './read-stopped-copy.ts'
import {
  decodeArchiveAndCheckTreeDigest,
  formatZookeeperDamageNote,
  TreeDigestMismatchError,
} from './zookeeper-digest.ts'
import { largestZnodeToManifestField } from './zookeeper-znodes.ts'

/** Copies ZooKeeper's files from a running server. */
export const openZookeeperFilesSource: ObjectSourceOpener = async (ctx, plannedObject, signal) => {
  const chosenMember = await chooseZookeeperMemberToCopyFrom(ctx, plannedObject, signal)
  const { from, sample } = chosenMember
  // A server logs before it applies, and logs are copied last: the copy must reach this zxid.
  const { zxid: zxidBefore, version, znodes: servedZnodeCount } = sample ?? (await fetchZookeeperState(ctx, from))
  // Versions after 3.4 write a snapshot when they start.
  const isVersion34 = version?.startsWith('3.4.') === true
  const copyAgain = () => streamZookeeperHotCopy(ctx, from, signal, isVersion34)
  const { bytes, begun: stateAtFirstByte } = askOnFirstByte(await copyAgain(), () => fetchZookeeperState(ctx, from))
  return decodeCopy(ctx, bytes, { ...chosenMember, fuzzEnd: zxidBefore, version, copyAgain }, async (exactAt, copy) => {
    if (isVersion34) requireFirstLog(from, copy, servedZnodeCount)
    await waitUntilCommitted(ctx, from, exactAt)
    const { zxid: zxidAtFirstByte, znodes } = await stateAtFirstByte
    const fuzzEnd = formatHex(minZxid(zxidAtFirstByte, exactAt))
    return { serverVersion: version ?? 'unknown', fuzzEnd, committed: 'yes', ...(znodes !== undefined && { znodes }) }
  })
}

/**
 * Checks a copy that has no snapshot and whose logs begin after an election. It is complete if the logs create every
 * znode that the server has.
 */
function requireFirstLog(
  node: NodeName,
  { znodesInLogs: countInLogs, znodesAtFuzzEnd: countAtFuzzEnd, firstZxid = 0n }: ZookeeperArchiveSummary,
  liveCount: number | undefined,
): void {
  // 3.4 counts the root twice (apache/zookeeper DataTree).
  if (countInLogs === undefined || firstZxid >> 32n <= 1n || (liveCount && countAtFuzzEnd === liveCount - 1)) return
  throw new OperationError(
    `${node} has no snapshot, and its logs from ${formatHex(firstZxid)} on don't make the znodes that it serves`,
  )
}

/**
 * Calls `fetchServerState` when the first byte arrives. A snapshot may be completed after the copy was requested, but it is
 * hard-linked before the first byte, so the server's state from then on is newer than all of the snapshot.
 */
function askOnFirstByte<T>(copyStream: AsyncIterable<Uint8Array>, fetchServerState: () => Promise<T>) {
  const { promise: stateAtFirstByte, resolve } = Promise.withResolvers<T>()
  stateAtFirstByte.catch(() => {}) // Avoids an unhandled rejection. Callers that await the promise still get the error.
  async function* bytes() {
    let wasQueried = false
    for await (const chunk of copyStream) {
      if (!wasQueried) resolve(fetchServerState())
      wasQueried = true
      yield chunk
    }
  }
  return { bytes: bytes(), begun: stateAtFirstByte }
}

/**
 * Copies ZooKeeper's files when there is no quorum, or TLS keeps us from asking. The snapshot's fuzz end is unknown,
 * but never later than the exact state, because the logs are read after the snapshot was complete.
 */
export const openOfflineZookeeperSource: ObjectSourceOpener = async (ctx, { from }, signal) => {
  const copyAgain = () => streamZookeeperHotCopy(ctx, from, signal)
  return decodeCopy(ctx, await copyAgain(), { from, marks: {}, fuzzEnd: 'at rest', copyAgain }, async exactZxid => ({
    serverVersion: 'unknown',
    fuzzEnd: formatHex(exactZxid),
    atRest: true,
    ...(isTlsRefused(await probeQuorum(ctx)) && { tlsRefused: true }),
    committed: await describeWhetherZxidWasCommitted(ctx, exactZxid),
  }))
}

/**
 * Reads the copy made while the server was stopped. The server is running again by now, and knows whether its last
 * change was committed.
 */
export const openStoppedZookeeperSource: ObjectSourceOpener = async (ctx, { from }, signal, runId) => {
  const chosenMember = await chooseZookeeperMemberToCopyFrom(ctx, { from }, signal, listMasterNames(ctx))
  const copyAgain = () => streamCopyTakenWhileStopped(ctx, from, 'zookeeper', runId, signal)
  return decodeCopy(ctx, await copyAgain(), { ...chosenMember, fuzzEnd: 'at rest', copyAgain }, async exactZxid => {
    const { zxid: zxidNow, version, znodes } = await fetchZookeeperState(ctx, from)
    // A single server starts a new epoch by itself and never rolls back a transaction.
    const isOnlyMaster = ctx.file.masters.length === 1
    if (!isOnlyMaster && zxidNow >> 32n === exactZxid >> 32n) await waitUntilCommitted(ctx, from, exactZxid)
    const isCommitted = isOnlyMaster || zxidNow >> 32n === exactZxid >> 32n
    return {
      serverVersion: version ?? 'unknown',
      fuzzEnd: formatHex(exactZxid),
      atRest: true,
      ...(znodes !== undefined && { znodes }),
      committed: isCommitted ? 'yes' : await describeWhetherZxidWasCommitted(ctx, exactZxid),
    }
  })
}

type ServerFacts = Pick<
  ObjectContentOfKind<'zookeeper-files'>,
  'serverVersion' | 'fuzzEnd' | 'committed' | 'znodes'
> & {
  readonly atRest?: true
  readonly tlsRefused?: true
}

interface Copying extends ZookeeperMemberToCopyFrom, DecodeArchiveOptions {
  readonly version?: string | undefined
  readonly copyAgain: () => Promise<AsyncIterable<Uint8Array>>
}

/** A copy of ZooKeeper's files up to this size is kept in memory, which costs less than fetching it twice. */
const smallCopyBytes = 16 * 1024 * 1024

/** Decodes the copy while it is streamed. `fetchServerFacts` runs once the copy is known to be exact, and may reject it. */
function decodeCopy(
  ctx: ClusterContext,
  archiveStream: AsyncIterable<Uint8Array>,
  { from, marks: disagreementFields, fuzzEnd, version, copyAgain }: Copying,
  fetchServerFacts: (exactZxid: bigint, archiveSummary: ZookeeperArchiveSummary) => Promise<ServerFacts>,
): ObjectSource {
  const maxKeptBytes = serverVersionHasTreeDigest(version) === false ? 0 : smallCopyBytes
  const { stream, result: getContent } = decodeWhileCopying(archiveStream, async decoderInput => {
    const options = { fuzzEnd, maxKeptBytes, copyAgain, isFar: (await ctx.hosts.host(from)).isFar?.() }
    const copySummary = await decodeArchiveAndCheckTreeDigest(decoderInput, options).catch((error: unknown) => {
      if (!(error instanceof TreeDigestMismatchError)) throw error
      markMemberAsBadCopySource(ctx, from)
      throw new OperationError(`the copy of ZooKeeper's files of ${from} could not be restored: ${error.message}`)
    })
    const { exactAt, notes } = copySummary
    if (exactAt === undefined) {
      markMemberAsBadCopySource(ctx, from)
      throw new OperationError(
        `ZooKeeper's files of ${from} are not exact: ${notes.map(formatZookeeperDamageNote).join('; ')}`,
      )
    }
    return {
      kind: 'zookeeper-files' as const,
      from,
      snapshotZxid: formatHex(copySummary.snapshotStartZxid),
      exactAt: formatHex(exactAt),
      ...(await fetchServerFacts(exactAt, copySummary)),
      ...(copySummary.znodesInLogs !== undefined && { fuzzEnd: formatHex(0n), znodes: copySummary.znodesInLogs }),
      znodesInSnapshot: copySummary.znodesInSnapshot,
      transactions: copySummary.transactionCount,
      notes: notes.map(formatZookeeperDamageNote),
      largestZnode: largestZnodeToManifestField(copySummary.largestZnode),
      topLevelZnodes: copySummary.topLevelZnodes,
      ...disagreementFields,
    }
  })
  return { sourceNode: from, plain: stream, content: getContent }
}

const commitTimeoutMs = 10_000

/**
 * Waits until the server reports `exactZxid` in the same epoch, which proves that it was committed. The end of one
 * server's log may hold proposals that a new leader rolls back.
 */
async function waitUntilCommitted(ctx: ClusterContext, node: NodeName, exactZxid: bigint): Promise<void> {
  const commitDeadlineMs = performance.now() + commitTimeoutMs
  for (;;) {
    const { zxid } = await fetchZookeeperState(ctx, node)
    if (zxid >> 32n !== exactZxid >> 32n) {
      throw new OperationError(
        `ZooKeeper had a new leader while ${node} was copied (epoch ${zxid >> 32n}, the copy is of ${exactZxid >> 32n})`,
      )
    }
    if (zxid >= exactZxid) return
    if (performance.now() > commitDeadlineMs)
      throw new OperationError(`${node} has ${formatHex(exactZxid)} in its log but has applied only ${formatHex(zxid)}`)
    await wait(200)
  }
}
