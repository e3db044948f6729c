// Reads a subtree of ZooKeeper from a backup.

import { type OpenedBackupObject, openBackupObjectPinnedByDigest } from '../../../backup/read/open-pinned-object.ts'
import { OperationError } from '../../../base/errors.ts'
import { Secret } from '../../../base/secret.ts'
import { canAnyoneChangeChildren, canAnyoneRead } from '../../../clients/zookeeper/temporary-acl.ts'
import { type BackedUpZnode, parseZnodeApiDump, toAclOrigin } from '../../../clients/zookeeper/walk/read-znodes.ts'
import { getChroot } from '../../../cluster/config/connect.ts'
import { hasZookeeperUser } from '../../../cluster/config/zookeeper-secrets.ts'
import { oncePerContext } from '../../../cluster/context/cache.ts'
import type { ClusterContext } from '../../../cluster/context/cluster-context.ts'
import { formatHex } from '../../../formats/zookeeper/damage.ts'
import { rebuildAndVerifyZookeeperTree, type ZookeeperInspection } from '../../../formats/zookeeper/inspect.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { openZookeeperArchive } from '../../../formats/zookeeper/open-archive.ts'
import type { ReplayRulesVersion } from '../../../formats/zookeeper/replay.ts'
import { CONTAINER_OWNER, getClientVisibleOwner, type Znode } from '../../../formats/zookeeper/tree.ts'
import { pathToByteString } from '../../../formats/zookeeper/znode-path.ts'
import type { SubtreeRestore } from '../../../plan/actions/restore.ts'
import { sha256Hex } from '../../../store/bytes.ts'
import { getBackupChroot } from '../../../store/restorable.ts'
import { selectApp } from '../schedulers/select-app.ts'
import { type DesiredSubtree, DesiredSubtreeBuilder, type DesiredZnode, editDesiredSubtree } from './desired-subtree.ts'

interface SubtreeRead {
  readonly wanted: DesiredSubtree
  /** A description of the state that was read. */
  readonly of: string
  /** The options for the session that writes or compares them. */
  readonly login: { readonly auth?: Secret }
}

export class StateNotInBackupError extends OperationError {
  override readonly name = 'StateNotInBackupError'
}

/** Is shown every znode of the backup. `getZnode` may be called only during the call. */
type ZnodeObserver = (path: ByteString, getZnode: () => BackedUpZnode) => void

const getLastRead = oncePerContext((): { last?: SubtreeRead & { readonly key: string; close(): void } } => ({}))

/**
 * Reads the znodes to restore. The plan, the step and the gate of one process share them, until others are read.
 * @throws StateNotInBackupError; StoreError if the backup is damaged; Error if it was replaced since the plan
 */
export async function readBackedUpSubtree(
  ctx: ClusterContext,
  restore: SubtreeRestore,
  observeZnode?: ZnodeObserver,
): Promise<SubtreeRead> {
  const read = await readWholeSubtree(ctx, restore, observeZnode)
  return restore.app ? { ...read, wanted: await selectApp(ctx, read.wanted, restore.app) } : read
}

async function readWholeSubtree(
  ctx: ClusterContext,
  { source, at, path, into, edits }: SubtreeRestore,
  observeZnode?: ZnodeObserver,
): Promise<SubtreeRead> {
  const opened = await openBackupObjectPinnedByDigest(ctx, source)
  const key = JSON.stringify([source.sha256, at, path, into])
  const cache = getLastRead(ctx)
  if (cache.last?.key === key && !observeZnode)
    return { wanted: editDesiredSubtree(cache.last.wanted, edits), of: cache.last.of, login: cache.last.login }
  cache.last?.close()
  delete cache.last
  const subtreeBuilder = new DesiredSubtreeBuilder(
    pathToByteString(path),
    pathToByteString(into),
    getChroot(ctx.file),
    getBackupChroot(opened.manifest),
  )
  const visit: ZnodeObserver = (visitedPath, getZnode) => {
    observeZnode?.(visitedPath, getZnode)
    if (subtreeBuilder.wants(visitedPath)) subtreeBuilder.add(getZnode())
  }
  const { content } = opened.object
  const of = await (content.kind === 'zookeeper-files'
    ? fromFiles(opened, { fuzzEnd: BigInt(content.fuzzEnd), upTo: at === null ? undefined : BigInt(at) }, visit)
    : fromZnodes(opened, visit)
  ).catch((error: unknown) => {
    subtreeBuilder.close()
    throw error
  })
  const wanted = subtreeBuilder.result()
  const login = needsOwnLogin(ctx, wanted) ? { auth: deriveLogin(opened) } : {}
  cache.last = { key, of, login, wanted, close: () => subtreeBuilder.close() }
  return { wanted: editDesiredSubtree(wanted, edits), of, login }
}

function needsOwnLogin({ file }: ClusterContext, { ancestors, znodes }: DesiredSubtree): boolean {
  const isProtected = ({ acl }: DesiredZnode) => !canAnyoneRead(acl) || !canAnyoneChangeChildren(acl)
  return !hasZookeeperUser(file.zookeeper) && (ancestors.some(isProtected) || znodes.values().some(isProtected))
}

/**
 * A temporary ACL needs a user. Only the manifest has this digest, no plan or journal. So whoever restores the same
 * backup can finish what a dead run has left, on any host.
 */
const deriveLogin = ({ object }: OpenedBackupObject): Secret =>
  new Secret(`dcosctl-restore:${sha256Hex(`login ${object.plainSha256}`)}`)

async function fromZnodes({ plain: openPlain }: OpenedBackupObject, visitZnode: ZnodeObserver): Promise<string> {
  const { zxid, claim } = await parseZnodeApiDump(openPlain(), znode => visitZnode(znode.path, () => znode))
  if (claim === 'exact') return `the state at ${zxid}, copied through the API`
  const stateText = claim === 'except' ? `the state at ${zxid}, some znodes somewhat later or earlier` : 'no one state'
  return `${stateText}: it was copied through the API while it changed`
}

async function fromFiles(
  backupObject: OpenedBackupObject,
  replayLimits: { readonly fuzzEnd: bigint; readonly upTo: bigint | undefined },
  visitZnode: ZnodeObserver,
): Promise<string> {
  const files = await openZookeeperArchive(backupObject.plain)
  let tree: ZookeeperInspection | undefined
  try {
    tree = await rebuildAndVerifyZookeeperTree(files, replayLimits)
    return await visitExactTree(tree, replayLimits.upTo, visitZnode)
  } finally {
    if (tree && tree.claim !== 'none') tree.state.close()
    files.close?.()
  }
}

async function visitExactTree(
  tree: ZookeeperInspection,
  upTo: bigint | undefined,
  visitZnode: ZnodeObserver,
): Promise<string> {
  if (tree.claim === 'none') {
    const [note] = tree.notes
    const failureText = note ? `${tree.reason} (${note.file}: expected ${note.expected}, saw ${note.saw})` : tree.reason
    throw new StateNotInBackupError(
      upTo === undefined ? failureText : `there is no state at ${formatHex(upTo)} in it: ${failureText}`,
    )
  }
  if (tree.claim !== 'exact' || (upTo !== undefined && tree.zxid !== upTo))
    throw new StateNotInBackupError(
      `its files reach only to ${formatHex(tree.zxid)}${upTo === undefined ? '' : `, not to ${formatHex(upTo)}`}`,
    )
  for await (const batch of tree.state.parentsFirst())
    for (const [znodeKey, znode] of batch) {
      const visitedPath = znodeKey === '' ? '/' : znodeKey
      visitZnode(visitedPath, () => toBackedUpZnode(visitedPath, znode, tree.state.rules))
    }
  return `the state at ${formatHex(tree.zxid)}`
}

function toBackedUpZnode(
  path: ByteString,
  { data, acl, ephemeralOwner, cversion, czxid, ctime, aversion }: Znode,
  replayRules: ReplayRulesVersion,
): BackedUpZnode {
  return {
    path,
    data: data && Buffer.from(data),
    acl: acl ?? [],
    lifetime: getLifetime(ephemeralOwner, replayRules),
    createdCount: cversion,
    aclOrigin: toAclOrigin(czxid, ctime, aversion),
  }
}

function getLifetime(ephemeralOwner: bigint, replayRules: ReplayRulesVersion): BackedUpZnode['lifetime'] {
  if (ephemeralOwner === 0n) return 'persistent'
  if (getClientVisibleOwner(ephemeralOwner, replayRules) !== 0n) return 'ephemeral'
  return ephemeralOwner === CONTAINER_OWNER ? 'container' : 'ttl'
}
