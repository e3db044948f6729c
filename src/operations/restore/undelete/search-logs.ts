// Looks for a deletion in the logs of ZooKeeper's members. Changes nothing.

import { DcosctlError, errorMessage, ignoreMissing, OperationError } from '../../../base/errors.ts'
import { readCzxid, readEphemeralOwner } from '../../../clients/zookeeper/batch/stat.ts'
import { walkZnodeData } from '../../../clients/zookeeper/walk/walk.ts'
import { getOrFetch, oncePerContext } from '../../../cluster/context/cache.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { listMastersWithShell } from '../../../cluster/context/kind.ts'
import { type MemberDataFiles, openMemberDataFiles } from '../../../cluster/discovery/zookeeper/member-data-files.ts'
import { withBatchClient } from '../../../cluster/discovery/zookeeper/zookeeper-batch-client.ts'
import { fetchZookeeperState } from '../../../cluster/discovery/zookeeper/zookeeper-server.ts'
import {
  isNextZxid,
  minZxid,
  parseDataFileNames,
  selectTransactionLogsAfterZxid,
} from '../../../formats/zookeeper/choose-files.ts'
import { type Deletion, type DeletionHistory, findDeletions } from '../../../formats/zookeeper/deletions.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { getParentZnodePath, isApplicationPath } from '../../../formats/zookeeper/znode-path.ts'
import type { NodeName } from '../../../plan/types.ts'
import { chooseDeletion } from './choose-deletion.ts'

/** No older logs are fetched once so much was read. */
const maxSearchBytes = 2 * 1024 ** 3

interface MemberFiles {
  readonly files: MemberDataFiles
  /** What the member served before its files were listed. */
  readonly servedZxid: bigint
}

const getFilesByMember = oncePerContext(() => new Map<NodeName, Promise<MemberFiles>>())

/** The search, the plan and the run of one process fetch each file once. */
export const getMemberFiles = (ctx: ClusterContext, node: NodeName): Promise<MemberFiles> =>
  getOrFetch(getFilesByMember(ctx), node, async () => {
    const { zxid: servedZxid } = await fetchZookeeperState(ctx, node)
    return { servedZxid, files: await openMemberDataFiles(ctx, node) }
  })

/** Returns the zxid that has created the oldest lasting child of the path, or undefined if it has none. */
export async function findOldestLastingChild(ctx: ClusterContext, path: ByteString): Promise<bigint | undefined> {
  let oldestCzxid: bigint | undefined
  const { unreadable } = await withBatchClient(ctx, client =>
    walkZnodeData(client, path, {
      isWanted: each => each === path || (getParentZnodePath(each) === path && isApplicationPath(each, '')),
      onZnode({ path: child, stat }) {
        if (child === path || readEphemeralOwner(stat) !== 0n) return
        oldestCzxid = minZxid(oldestCzxid ?? readCzxid(stat), readCzxid(stat))
      },
    }),
  )
  // What can't be read may be as old as the tree.
  return unreadable.length > 0 ? 0n : oldestCzxid
}

export interface LogSearch {
  readonly node: NodeName
  readonly history: DeletionHistory
  readonly deletion: Deletion | undefined
}

/** Reads ever older logs, until `choose` finds a deletion whose beginning they have. */
async function searchMember(
  ctx: ClusterContext,
  node: NodeName,
  path: ByteString,
  choose: (deletions: readonly Deletion[]) => Deletion | undefined,
): Promise<LogSearch> {
  const { files, servedZxid } = await getMemberFiles(ctx, node)
  const { logs } = parseDataFileNames(files.names)
  for (let logCount = 1; ; logCount *= 2) {
    const history = await findDeletions(files, logs.slice(-logCount), path)
    const deletion = choose(history.deletions)
    // A follower with a slow disk, or an observer that logs nothing, may have only a part of the deletion.
    const isBehind = history.lastZxid < servedZxid && (servedZxid & 0xffff_ffffn) !== 0n
    if (isBehind && logCount >= Math.min(2, logs.length)) throw new OperationError('its logs end before what it serves')

    const isAtLimit = logCount >= logs.length || files.countFetchedBytes() > maxSearchBytes
    if (!isBehind && (deletion?.isStartKnown || isAtLimit)) return { node, history, deletion }
  }
}

export interface LogSearches {
  /** Undefined if no member's logs can be read. */
  readonly best: LogSearch | undefined
  readonly failures: readonly string[]
}

function isBetter(search: LogSearch, best: LogSearch | undefined): boolean {
  if (!best) return true
  if (search.deletion || best.deletion) return (search.deletion?.znodeCount ?? 0) > (best.deletion?.znodeCount ?? 0)

  // A gap may hide the deletion that the operator looks for, however old the logs before it are.
  const [from, bestFrom] = [search.history.unbrokenFrom, best.history.unbrokenFrom]
  if (from !== undefined && bestFrom !== undefined && from !== bestFrom) return from < bestFrom
  return (search.history.firstTimeMs ?? Infinity) < (best.history.firstTimeMs ?? Infinity)
}

/**
 * Asks one member after the other, since each purges by itself, and a follower lacks the logs of the time when it was down.
 * @param choose picks the deletion among those that the logs have
 */
export async function searchMembersLogs(
  ctx: ClusterContext,
  path: ByteString,
  choose: (deletions: readonly Deletion[]) => Deletion | undefined,
): Promise<LogSearches> {
  let best: LogSearch | undefined
  const failures: string[] = []
  for (const node of listMastersWithShell(ctx)) {
    try {
      const search = await searchMember(ctx, node, path, choose)
      if (isUnbrokenSinceDeletion(search)) return { best: search, failures }
      if (isBetter(search, best)) best = search
    } catch (error) {
      if (!isFailureOfMember(error)) throw error
      failures.push(`${node}: ${errorMessage(error)}`)
    }
  }
  return { best, failures }
}

/** A gap after the deletion may hide a later one. */
const isUnbrokenSinceDeletion = ({ deletion, history }: LogSearch): boolean =>
  deletion?.isStartKnown === true && (history.unbrokenFrom ?? 0n) <= deletion.firstZxid

export const isFailureOfMember = (error: unknown): boolean =>
  error instanceof OperationError || error instanceof DcosctlError

/**
 * True if a merge of the state at `stateZxid` brings back all that was deleted at the path: a member's logs show the
 * deletion after that state, and no write there in between.
 */
export async function isStateJustBeforeDeletion(
  ctx: ClusterContext,
  path: ByteString,
  stateZxid: bigint,
): Promise<boolean> {
  for (const node of listMastersWithShell(ctx)) {
    const history = await ignoreMissing(readHistorySince(ctx, node, path, stateZxid), isFailureOfMember)
    if (!history) continue

    const deletion = chooseDeletion(history.deletions, await findOldestLastingChild(ctx, path))
    if (!deletion || (deletion.removedTop ?? path) !== path) return false
    return deletion.firstZxid > stateZxid && deletion.lastWriteZxid <= stateZxid
  }
  return false
}

/** Returns undefined unless the member's logs have every transaction since `zxid`. */
async function readHistorySince(ctx: ClusterContext, node: NodeName, path: ByteString, zxid: bigint) {
  const { files } = await getMemberFiles(ctx, node)
  const { logs } = parseDataFileNames(files.names)
  const reachesBack = (firstZxid: bigint | undefined) =>
    firstZxid !== undefined && (firstZxid <= zxid || isNextZxid(zxid, firstZxid))
  if (!reachesBack(logs[0]?.zxid)) return undefined

  const history = await findDeletions(files, selectTransactionLogsAfterZxid(logs, zxid), path)
  return reachesBack(history.unbrokenFrom) ? history : undefined
}
