// Reads the znodes of applications, from a tree of files or through the ZooKeeper client.

import { ignoreMissing } from '../../../base/errors.ts'
import type { BatchClient } from '../../../clients/zookeeper/batch/client.ts'
import { readCreatedChildCount, readEphemeralOwner, readMtime } from '../../../clients/zookeeper/batch/stat.ts'
import { NoZookeeperServerError, ZookeeperRefusedError } from '../../../clients/zookeeper/session/errors.ts'
import { type WalkedZnodeData, walkZnodeData } from '../../../clients/zookeeper/walk/walk.ts'
import { type ClusterContext, listMasterNames } from '../../../cluster/context/cluster-context.ts'
import { withBatchClient } from '../../../cluster/discovery/zookeeper/zookeeper-batch-client.ts'
import { fetchZookeeperState } from '../../../cluster/discovery/zookeeper/zookeeper-server.ts'
import type { DataTree } from '../../../formats/zookeeper/data-tree.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { znodeKeyToPath } from '../../../formats/zookeeper/print-tree.ts'
import { getClientVisibleOwner } from '../../../formats/zookeeper/tree.ts'
import { pathToByteString } from '../../../formats/zookeeper/znode-path.ts'
import { knownApplications } from './index.ts'
import { ApplicationZnodeCollector, joinZnodePath, leadsToPattern, listPossibleRoots, toZnodeData } from './znodes.ts'

/** @param onEphemeral called with the path and the session of every ephemeral znode */
export async function collectApplicationZnodes(
  tree: Pick<DataTree, 'parentsFirst' | 'rules'>,
  onEphemeral?: (znodeKey: ByteString, sessionId: bigint) => void,
): Promise<ApplicationZnodeCollector> {
  const znodeCollector = new ApplicationZnodeCollector(knownApplications)
  for await (const znodeBatch of tree.parentsFirst(key => znodeCollector.mayKeep(key))) {
    for (const [znodeKey, { data, ephemeralOwner, mtime, cversion }] of znodeBatch) {
      const sessionId = getClientVisibleOwner(ephemeralOwner, tree.rules)
      if (sessionId !== 0n) onEphemeral?.(znodeKey, sessionId)
      znodeCollector.add(znodeKeyToPath(znodeKey), () => ({
        ...toZnodeData(data),
        isEphemeral: sessionId !== 0n,
        mtimeMs: mtime,
        counter: cversion,
      }))
    }
  }
  return znodeCollector
}

export const addWalkedZnode = (
  znodeCollector: ApplicationZnodeCollector,
  { path, data, stat }: WalkedZnodeData,
): void =>
  znodeCollector.add(znodeKeyToPath(path), () => ({
    ...toZnodeData(data),
    isEphemeral: readEphemeralOwner(stat) !== 0n,
    mtimeMs: readMtime(stat),
    counter: readCreatedChildCount(stat),
  }))

export function addUnreadableZnodes(to: ApplicationZnodeCollector, paths: readonly ByteString[]): void {
  for (const path of paths)
    to.add(znodeKeyToPath(path), () => ({ bytes: undefined, text: undefined, isEphemeral: false, mtimeMs: 0 }))
}

/** Reads the live znodes that match these patterns below each root. */
export async function readZnodesByPatterns(
  pipe: BatchClient,
  installationRoots: readonly string[],
  patterns: readonly string[],
  collector: ApplicationZnodeCollector,
): Promise<void> {
  const rootKeys = new Set(installationRoots.map(root => (root === '/' ? '' : pathToByteString(root))))
  const topLevelNames = [...new Set(patterns.map(pattern => pattern.split('/')[0] ?? ''))]
  const startNames = topLevelNames.some(name => name.includes('#')) ? [''] : topLevelNames
  const from = installationRoots.flatMap(root => startNames.map(name => pathToByteString(joinZnodePath(root, name))))
  const isWanted = (path: ByteString) =>
    rootKeys.has(path === '/' ? '' : path) ||
    [...path.matchAll(/\//g)].some(
      ({ index }) =>
        rootKeys.has(path.slice(0, index)) && patterns.some(pattern => leadsToPattern(path.slice(index + 1), pattern)),
    )
  const { unreadable } = await walkZnodeData(pipe, from, {
    isWanted,
    onZnode: znode => addWalkedZnode(collector, znode),
  })
  addUnreadableZnodes(collector, unreadable)
}

/** Reads the live znodes of the installations that `restorePath` is a part of. */
export async function readEnclosingInstallations(
  client: BatchClient,
  restorePath: string,
  znodeCollector: ApplicationZnodeCollector,
): Promise<void> {
  for (const application of knownApplications) {
    const roots = [...listPossibleRoots(application, [restorePath])]
    if (roots.length > 0) await readZnodesByPatterns(client, roots, application.znodes, znodeCollector)
  }
}

/**
 * Reads the live znodes of all applications, also of those that the backup lacks. A whole restore needs this if it
 * can't read the members' files. Returns nothing if no server answers.
 */
export async function readLiveInstallations(
  ctx: ClusterContext,
  backupZnodes: ApplicationZnodeCollector,
): Promise<readonly ApplicationZnodeCollector[]> {
  const needsLogin = knownApplications.some(app => app.mustBeStopped && backupZnodes.listRoots(app).length > 0)
  // Waiting for a session would delay each restore of an ensemble that is down.
  const answers = await Promise.allSettled(listMasterNames(ctx).map(node => fetchZookeeperState(ctx, node)))
  if (!needsLogin && answers.every(({ status }) => status === 'rejected')) return []
  const collector = new ApplicationZnodeCollector(knownApplications)
  const liveZnodesPromise = withBatchClient(ctx, async client => {
    const { unreadable } = await walkZnodeData(client, '/', { onZnode: znode => addWalkedZnode(collector, znode) })
    addUnreadableZnodes(collector, unreadable)
    return [collector]
  })
  const isExpected = (error: unknown) =>
    error instanceof NoZookeeperServerError || (!needsLogin && error instanceof ZookeeperRefusedError)
  return (await ignoreMissing(liveZnodesPromise, isExpected)) ?? []
}
