// Finds the schedulers whose znodes a restore by path touches, and whether they run.

import type { BatchClient } from '../../../clients/zookeeper/batch/client.ts'
import { readEphemeralOwner } from '../../../clients/zookeeper/batch/stat.ts'
import { walkZnodeData } from '../../../clients/zookeeper/walk/walk.ts'
import { findDcosSchedulerRoot, getSdkServiceName } from '../../../cluster/dcos/service-name.ts'
import { znodeKeyToPath } from '../../../formats/zookeeper/print-tree.ts'
import { isAtOrBelow, pathToByteString } from '../../../formats/zookeeper/znode-path.ts'
import { toSingleLine } from '../../../plan/values.ts'
import { getDiffEntryPath, type SubtreeDiff } from '../subtree/compare.ts'

export interface TouchedScheduler {
  /** The path below which it keeps its znodes. */
  readonly root: string
  readonly name: string
  /** Those that take part in its election, or hold its lease. It runs if there is one. */
  readonly servers: readonly string[]
  readonly isChanged: boolean
}

const below = (root: string, name: string): string => `${root === '/' ? '' : root}/${name}`

/** Metronome uses Marathon's election (mesosphere/marathon CuratorElectionStream; dcos-commons CuratorLocker). */
const getElectionPath = (root: string): string =>
  below(root, getSdkServiceName(root) === undefined ? 'leader-curator' : 'lock/leases')

/** True for the znodes that the scheduler has in its memory. */
const isDataOf = (root: string, path: string): boolean =>
  getSdkServiceName(root) === undefined
    ? isAtOrBelow(path, below(root, 'state'))
    : isAtOrBelow(path, root) && !isAtOrBelow(path, below(root, 'lock'))

export function nameScheduler(root: string): string {
  const service = getSdkServiceName(root)
  if (service !== undefined) return `the scheduler of ${service}`
  return { '/marathon': 'Marathon', '/metronome': 'Metronome' }[root] ?? `the scheduler at ${root}`
}

/** @param top the path that is restored */
export async function findTouchedSchedulers(
  client: BatchClient,
  top: string,
  { creates, sets, acls, removes, liveTree }: SubtreeDiff,
): Promise<readonly TouchedScheduler[]> {
  const changed = [...creates, ...sets, ...acls, ...removes].map(change => znodeKeyToPath(getDiffEntryPath(change)))
  const ephemerals = [...liveTree.sessionByEphemeralPath.keys()].map(znodeKeyToPath)
  const dcosRoots = new Set([top, ...changed, ...ephemerals].flatMap(path => findDcosSchedulerRoot(path) ?? []))
  const roots = new Set([
    ...dcosRoots,
    ...ephemerals.flatMap(path => /^(.*)\/leader-curator\/[^/]+$/.exec(path)?.[1] ?? []).map(root => root || '/'),
    ...[...top.matchAll(/\/state(?=\/|$)/g)].map(({ index }) => top.slice(0, index) || '/'),
  ])
  const found: TouchedScheduler[] = []
  // A client can serve only one walk at a time.
  for (const root of [...roots].sort()) {
    const servers = await listServers(client, root)
    if (servers.length > 0 || dcosRoots.has(root))
      found.push({ root, name: nameScheduler(root), servers, isChanged: changed.some(path => isDataOf(root, path)) })
  }
  return found
}

/** One whose znode can't be read counts too. */
async function listServers(client: BatchClient, root: string): Promise<readonly string[]> {
  const servers: string[] = []
  const { unreadable } = await walkZnodeData(client, pathToByteString(getElectionPath(root)), {
    onZnode({ data, stat }) {
      if (readEphemeralOwner(stat) !== 0n) servers.push(toSingleLine(data?.toString() || 'an unknown host'))
    },
  })
  return [...servers, ...unreadable.map(() => 'an unknown host')].sort()
}
