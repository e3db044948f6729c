// Reads the znodes that a restore by path writes: a subtree of a backup, or what a deletion has taken.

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
import type { RemovedZnodes } from '../../../formats/zookeeper/deleted-znodes.ts'
import { rebuildAndVerifyZookeeperTree, type ZookeeperInspection } from '../../../formats/zookeeper/inspect.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { openZookeeperArchive } from '../../../formats/zookeeper/open-archive.ts'
import type { ReplayRulesVersion } from '../../../formats/zookeeper/replay.ts'
import { CONTAINER_OWNER, decodeTtlOwner, getClientVisibleOwner, type Znode } from '../../../formats/zookeeper/tree.ts'
import { listAncestors, pathToByteString } from '../../../formats/zookeeper/znode-path.ts'
import type { SubtreeRestore } from '../../../plan/actions/restore.ts'
import { sha256Hex } from '../../../store/bytes.ts'
import { getBackupChroot } from '../../../store/restorable.ts'
import { selectApp } from '../schedulers/select-app.ts'
import { type DeletedZnodes, readDeletedZnodes } from '../undelete/read-deleted.ts'
import { type DesiredSubtree, DesiredSubtreeBuilder, type DesiredZnode, editDesiredSubtree } from './desired-subtree.ts'
import { fitTtlsToServers } from './ttls.ts'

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

/** Where the znodes of a restore come from. */
interface ZnodeSource {
  readonly chroot: string
  /** A digest of the znodes that no plan or journal has. */
  readonly secretDigest: string
  /** Shows every znode of the tree, and says which of them are to be restored. Returns a description of the state. */
  visit(onZnode: (path: ByteString, getZnode: () => BackedUpZnode, role: ZnodeRole) => void): Promise<string>
}

/** A `parent` is created only if it is missing. The `context` is there for the rules of applications. */
type ZnodeRole = 'restored' | 'parent' | 'context'

async function readWholeSubtree(
  ctx: ClusterContext,
  restore: SubtreeRestore,
  observeZnode?: ZnodeObserver,
): Promise<SubtreeRead> {
  const { source, deletion, at, path, into, edits } = restore
  const opened = source && (await openBackupObjectPinnedByDigest(ctx, source))
  const key = JSON.stringify([source?.sha256, deletion, at, path, into])
  const cache = getLastRead(ctx)
  if (cache.last?.key === key && !observeZnode)
    return { wanted: editDesiredSubtree(cache.last.wanted, edits), of: cache.last.of, login: cache.last.login }
  cache.last?.close()
  delete cache.last

  const znodeSource = opened && !deletion ? toBackupSource(opened, at) : await openDeletionSource(ctx, restore)
  const subtreeBuilder = new DesiredSubtreeBuilder(
    pathToByteString(path),
    pathToByteString(into),
    getChroot(ctx.file),
    znodeSource.chroot,
  )
  const of = await znodeSource
    .visit((visitedPath, getZnode, role) => {
      observeZnode?.(visitedPath, getZnode)
      if (role !== 'context' && subtreeBuilder.wants(visitedPath)) subtreeBuilder.add(getZnode(), role === 'parent')
    })
    .catch((error: unknown) => {
      subtreeBuilder.close()
      throw error
    })

  const wanted = await fitTtlsToServers(ctx, subtreeBuilder.result())
  const login = needsOwnLogin(ctx, wanted) ? { auth: deriveLogin(znodeSource) } : {}
  cache.last = { key, of, login, wanted, close: () => subtreeBuilder.close() }
  return { wanted: editDesiredSubtree(wanted, edits), of, login }
}

function toBackupSource(opened: OpenedBackupObject, at: string | null): ZnodeSource {
  const { content, plainSha256 } = opened.object
  return {
    chroot: getBackupChroot(opened.manifest),
    secretDigest: plainSha256,
    visit(onZnode) {
      const restoreAll: ZnodeObserver = (path, getZnode) => onZnode(path, getZnode, 'restored')
      if (content.kind !== 'zookeeper-files') return fromZnodes(opened, restoreAll)
      return fromFiles(
        opened,
        { fuzzEnd: BigInt(content.fuzzEnd), upTo: at === null ? undefined : BigInt(at) },
        restoreAll,
      )
    },
  }
}

async function openDeletionSource(
  ctx: ClusterContext,
  { source, deletion, path }: SubtreeRestore,
): Promise<ZnodeSource> {
  if (!deletion) throw new OperationError('the plan names neither a backup nor a deletion')
  const { session, first, last, sha256 } = deletion
  const range = { session: BigInt(session), firstZxid: BigInt(first), lastZxid: BigInt(last) }
  const znodes = await readDeletedZnodes(ctx, { path: pathToByteString(path), deletion: range, backup: source, sha256 })
  if (!znodes)
    throw new OperationError(`no member that serves has the files from before the deletion at ${first} any more`)

  return {
    chroot: '',
    secretDigest: znodes.secretDigest,
    async visit(onZnode) {
      await visitDeletion(znodes, onZnode)
      return `the state before ${first}`
    },
  }
}

/** Shows the tree as it would be at the end of the deletion, had that taken nothing. */
async function visitDeletion(
  { tree, deleted, formerParents }: DeletedZnodes,
  onZnode: Parameters<ZnodeSource['visit']>[0],
): Promise<void> {
  const missingParents = new Set(deleted.paths().flatMap(listAncestors))
  for (const path of deleted.paths()) missingParents.delete(path)

  for await (const batch of tree.parentsFirst()) {
    for (const [znodeKey, znode] of batch) {
      const path = znodeKey === '' ? '/' : znodeKey
      if (deleted.has(path)) continue
      onZnode(path, () => toBackedUpZnode(path, znode, tree.rules), missingParents.delete(path) ? 'parent' : 'context')
    }
  }

  const visitRemoved = (removed: RemovedZnodes, path: ByteString, role: ZnodeRole) => {
    const znode = removed.get(path)
    if (znode) onZnode(path, () => toBackedUpZnode(path, znode, tree.rules), role)
  }
  for (const path of missingParents) visitRemoved(formerParents, path, 'parent')
  for (const path of deleted.paths()) visitRemoved(deleted, path, 'restored')
}

function needsOwnLogin({ file }: ClusterContext, { ancestors, znodes }: DesiredSubtree): boolean {
  const isProtected = ({ acl }: DesiredZnode) => !canAnyoneRead(acl) || !canAnyoneChangeChildren(acl)
  return !hasZookeeperUser(file.zookeeper) && (ancestors.some(isProtected) || znodes.values().some(isProtected))
}

/**
 * A temporary ACL needs a user. No plan or journal has this digest. So whoever restores the same
 * znodes can finish what a dead run has left, on any host.
 */
const deriveLogin = ({ secretDigest }: ZnodeSource): Secret =>
  new Secret(`dcosctl-restore:${sha256Hex(`login ${secretDigest}`)}`)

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
    const failureText = note
      ? `${tree.reason} (${note.file}: expected ${note.expected}, saw ${note.observed})`
      : tree.reason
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
  const lifetime = getLifetime(ephemeralOwner, replayRules)
  return {
    path,
    data: data && Buffer.from(data),
    acl: acl ?? [],
    lifetime,
    ttlMs: lifetime === 'ttl' ? decodeTtlOwner(ephemeralOwner) : undefined,
    createdCount: cversion,
    aclOrigin: toAclOrigin(czxid, ctime, aversion),
  }
}

function getLifetime(ephemeralOwner: bigint, replayRules: ReplayRulesVersion): BackedUpZnode['lifetime'] {
  if (ephemeralOwner === 0n) return 'persistent'
  if (getClientVisibleOwner(ephemeralOwner, replayRules) !== 0n) return 'ephemeral'
  return ephemeralOwner === CONTAINER_OWNER ? 'container' : 'ttl'
}
