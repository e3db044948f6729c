// Backs up the ZooKeeper files of one master.
// Each copy is exact at a zxid, which the manifest names together with whether it was committed.

import { OperationError } from '../../base/errors.ts'
import { pollUntil } from '../../base/poll.ts'
import { type ClusterContext, listMasterNames } from '../../cluster/context/cluster-context.ts'
import { isKnownDiverged } from '../../cluster/discovery/zookeeper/diverged-members.ts'
import { checkMemberFiles, type FilesVerdict, smallCopyBytes } from '../../cluster/discovery/zookeeper/member-files.ts'
import { NoFirstFileError, streamZookeeperHotCopy } from '../../cluster/discovery/zookeeper/zookeeper-copy.ts'
import {
  describeWhetherZxidWasCommitted,
  isTlsRefused,
  probeQuorum,
} from '../../cluster/discovery/zookeeper/zookeeper-on-disk.ts'
import { fetchZookeeperState } from '../../cluster/discovery/zookeeper/zookeeper-server.ts'
import { minZxid } from '../../formats/zookeeper/choose-files.ts'
import { formatDamageNotes, formatHex } from '../../formats/zookeeper/damage.ts'
import type { ZookeeperArchiveSummary } from '../../formats/zookeeper/decode-archive.ts'
import { findDigestMismatch, withKeptCopy } from '../../formats/zookeeper/kept-copy.ts'
import { formatIncompleteFiles } from '../../plan/facts/member-comparison.ts'
import type { NodeName } from '../../plan/types.ts'
import type { ObjectContentOfKind } from '../../store/content.ts'
import {
  chooseZookeeperMemberToCopyFrom,
  isRejectedSource,
  rejectCopySource,
  type ZookeeperMemberToCopyFrom,
} from './choose-zookeeper-member.ts'
import { decodeWhileCopying, type ObjectSource, type ObjectSourceOpener } from './object-source.ts'
import { streamCopyTakenWhileStopped } from './read-stopped-copy.ts'
import { childListToManifestField, largestZnodeToManifestField } from './zookeeper-znodes.ts'

/** Copies ZooKeeper's files from a running server. */
export const openZookeeperFilesSource: ObjectSourceOpener = async (ctx, plannedObject, signal) => {
  const chosenMember = await chooseZookeeperMemberToCopyFrom(ctx, plannedObject, signal)
  const { from, sample } = chosenMember
  // A server logs before it applies, and logs are copied last: the copy must reach this zxid.
  const served = sample ?? (await fetchZookeeperState(ctx, from))
  const tar = rejectIfNoFirstFile(ctx, from, await streamZookeeperHotCopy(ctx, from, { signal, anyEpoch: true }))
  const { bytes, begun: stateAtFirstByte } = askOnFirstByte(tar, () => fetchZookeeperState(ctx, from))
  const others = [plannedObject.from, ...(plannedObject.orElse ?? [])].filter(name => name !== from)
  return toObjectSource(bytes, chosenMember, async copy => {
    const verdict = await checkMemberFiles(ctx, from, { served, copy, signal })
    const summary = requireRestorable(ctx, from, verdict)
    if (verdict.answer === 'unknown') await requireNoProvenMember(ctx, from, others, signal)
    await waitUntilCommitted(ctx, from, summary.exactAt)
    const { zxid: zxidAtFirstByte, znodes } = await stateAtFirstByte
    return {
      summary,
      serverVersion: served.version ?? 'unknown',
      fuzzEnd: formatHex(minZxid(zxidAtFirstByte, summary.exactAt)),
      committed: 'yes',
      ...(znodes !== undefined && { znodes }),
      ...(verdict.answer === 'unknown' && { notComparedWithServer: verdict.reason }),
    }
  })
}

async function* rejectIfNoFirstFile(ctx: ClusterContext, from: NodeName, tar: AsyncIterable<Uint8Array>) {
  try {
    yield* tar
  } catch (error) {
    if (error instanceof NoFirstFileError) rejectCopySource(ctx, from, error.reason)
    throw error
  }
}

type ExactSummary = ZookeeperArchiveSummary & { readonly exactAt: bigint }

/** @throws OperationError if no restore could use the copy, or it lacks what the member serves */
function requireRestorable(ctx: ClusterContext, from: NodeName, verdict: FilesVerdict): ExactSummary {
  const { answer, summary, digestMismatch } = verdict
  if (answer === 'no') {
    rejectCopySource(ctx, from, verdict.reason)
    throw new OperationError(formatIncompleteFiles([{ name: from, reason: verdict.reason }]))
  }
  if (!summary)
    throw new OperationError(answer === 'unknown' ? verdict.reason : `${from} has changed while it was copied`)
  const { exactAt, notes, digestVerdict } = summary
  const isUnbuiltMismatch = answer === 'unknown' && digestVerdict === 'differs'
  if (exactAt !== undefined && digestMismatch === undefined && !isUnbuiltMismatch) return { ...summary, exactAt }
  rejectCopySource(ctx, from)
  throw new OperationError(
    exactAt === undefined
      ? `ZooKeeper's files of ${from} are not exact: ${formatDamageNotes(notes)}`
      : `the copy of ZooKeeper's files of ${from} could not be restored: ${digestMismatch ?? "its snapshot has another tree digest than the leader's"}`,
  )
}

/** Files that are proven to be complete are better than those of `from`. @throws OperationError if a member has such */
async function requireNoProvenMember(
  ctx: ClusterContext,
  from: NodeName,
  others: readonly NodeName[],
  signal: AbortSignal,
): Promise<void> {
  for (const other of others.filter(name => !isRejectedSource(ctx, name) && !isKnownDiverged(ctx, name))) {
    const { answer, digestMismatch } = await checkMemberFiles(ctx, other, { signal })
    if (answer !== 'yes' || digestMismatch) continue
    rejectCopySource(ctx, from)
    throw new OperationError(`the files of ${other} are known to be complete, and those of ${from} are not`)
  }
}

/** Decodes the files of a server that can't be asked. Files too large to be kept are copied a second time. */
const decodeAtRest = async (
  ctx: ClusterContext,
  from: NodeName,
  tar: AsyncIterable<Uint8Array>,
  copyAgain: () => Promise<AsyncIterable<Uint8Array>>,
): Promise<ExactSummary> =>
  withKeptCopy(tar, { fuzzEnd: 'at rest', maxKeptBytes: smallCopyBytes, copyAgain }, async copy =>
    requireRestorable(ctx, from, {
      answer: 'yes',
      summary: copy.summary,
      digestMismatch: await findDigestMismatch(copy),
    }),
  )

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
  const copyAgain = () => streamZookeeperHotCopy(ctx, from, { signal })
  return toObjectSource(await copyAgain(), { from, marks: {} }, async copy => {
    const summary = await decodeAtRest(ctx, from, copy, copyAgain)
    return {
      summary,
      serverVersion: 'unknown',
      fuzzEnd: formatHex(summary.exactAt),
      atRest: true,
      ...(isTlsRefused(await probeQuorum(ctx)) && { tlsRefused: true }),
      committed: await describeWhetherZxidWasCommitted(ctx, summary.exactAt),
      notComparedWithServer: "it can't be asked",
    }
  })
}

/**
 * Reads the copy made while the server was stopped. The server is running again by now, and knows whether its last
 * change was committed.
 */
export const openStoppedZookeeperSource: ObjectSourceOpener = async (ctx, { from, what }, signal, runId) => {
  const chosenMember = await chooseZookeeperMemberToCopyFrom(ctx, { from, what }, signal, listMasterNames(ctx))
  const copyAgain = () => streamCopyTakenWhileStopped(ctx, from, 'zookeeper', runId, signal)
  return toObjectSource(await copyAgain(), chosenMember, async copy => {
    const summary = await decodeAtRest(ctx, from, copy, copyAgain)
    const exactZxid = summary.exactAt
    const { zxid: zxidNow, version, znodes } = await fetchZookeeperState(ctx, from)
    // A single server starts a new epoch by itself and never rolls back a transaction.
    const isOnlyMaster = ctx.file.masters.length === 1
    if (!isOnlyMaster && zxidNow >> 32n === exactZxid >> 32n) await waitUntilCommitted(ctx, from, exactZxid)
    const isCommitted = isOnlyMaster || zxidNow >> 32n === exactZxid >> 32n
    return {
      summary,
      serverVersion: version ?? 'unknown',
      fuzzEnd: formatHex(exactZxid),
      atRest: true,
      ...(znodes !== undefined && { znodes }),
      committed: isCommitted ? 'yes' : await describeWhetherZxidWasCommitted(ctx, exactZxid),
    }
  })
}

type DecodedCopy = Pick<
  ObjectContentOfKind<'zookeeper-files'>,
  'serverVersion' | 'fuzzEnd' | 'committed' | 'znodes' | 'notComparedWithServer'
> & {
  readonly summary: ExactSummary
  readonly atRest?: true
  readonly tlsRefused?: true
}

/** Decodes the copy while it is streamed. `decode` may reject it. */
function toObjectSource(
  tar: AsyncIterable<Uint8Array>,
  { from, marks: disagreementFields }: ZookeeperMemberToCopyFrom,
  decode: (copy: AsyncIterable<Uint8Array>) => Promise<DecodedCopy>,
): ObjectSource {
  const { stream, result } = decodeWhileCopying(tar, decode)
  const getContent = () => {
    const { summary, ...serverFacts } = result()
    return {
      kind: 'zookeeper-files' as const,
      from,
      snapshotZxid: formatHex(summary.snapshotStartZxid),
      exactAt: formatHex(summary.exactAt),
      ...serverFacts,
      ...(summary.znodesInLogs !== undefined && { fuzzEnd: formatHex(0n), znodes: summary.znodesInLogs }),
      znodesInSnapshot: summary.znodesInSnapshot,
      transactions: summary.transactionCount,
      notes: summary.notes.map(note => formatDamageNotes([note])),
      largestZnode: largestZnodeToManifestField(summary.largestZnode),
      longestChildList: childListToManifestField(summary.longestChildList),
      ...summary.lastingZnodes.counts,
      ...disagreementFields,
    }
  }
  return { sourceNode: from, plain: stream, content: getContent, lastingZnodes: () => result().summary.lastingZnodes }
}

const commitTimeoutSeconds = 10

/**
 * Waits until the server reports `exactZxid` in the same epoch, which proves that it was committed. The end of one
 * server's log may hold proposals that a new leader rolls back.
 */
async function waitUntilCommitted(ctx: ClusterContext, node: NodeName, exactZxid: bigint): Promise<void> {
  const ask = () => fetchZookeeperState(ctx, node)
  const { zxid } = await pollUntil(commitTimeoutSeconds, ask, state => state.zxid >= exactZxid, { intervalMs: 200 })
  if (zxid >> 32n !== exactZxid >> 32n)
    throw new OperationError(
      `ZooKeeper had a new leader while ${node} was copied (epoch ${zxid >> 32n}, the copy is of ${exactZxid >> 32n})`,
    )
  if (zxid < exactZxid)
    throw new OperationError(`${node} has ${formatHex(exactZxid)} in its log but has applied only ${formatHex(zxid)}`)
}
