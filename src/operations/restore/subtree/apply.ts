// Applies a subtree diff to ZooKeeper, in an order that can be interrupted and repeated. ACLs come last, because they
// may lock us out of the znodes below. Each change checks the version that was compared, and each multi checks that
// this run still has the lock.

import { OperationError } from '../../../base/errors.ts'
import { InFlightRequestLimiter } from '../../../clients/zookeeper/batch/active-requests.ts'
import type { BatchClient } from '../../../clients/zookeeper/batch/client.ts'
import { findFirstFailedOpInMulti, opCodes, writeAcl } from '../../../clients/zookeeper/batch/protocol.ts'
import {
  BadVersionError,
  NodeExistsError,
  NoNodeError,
  NotEmptyError,
  toZookeeperError,
  ZookeeperConnectionLostError,
  zookeeperErrorCodes,
} from '../../../clients/zookeeper/session/errors.ts'
import { buildAclForUnfinishedRestore, canAnyoneRead } from '../../../clients/zookeeper/temporary-acl.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import {
  batchZnodeChanges,
  countMultiOps,
  defaultMultiBatchLimits,
  encodeZnodeChangeAsMultiOp,
  getZnodeChangePath,
  type MultiBatchLimits,
  writeMultiRequestTerminator,
  type ZnodeChange,
} from './changes.ts'
import type { SubtreeDiff } from './compare.ts'

/** A znode whose version is raised by whoever takes the lock. Writes check it to detect a lost lock. */
export interface LockFenceZnode {
  readonly path: ByteString
  readonly version: number
}

type AppliedChange = ZnodeChange | { readonly kind: 'acl' }

export interface ApplySubtreeOptions {
  /** Called for each change that the server has committed. */
  readonly onApplied?: (change: AppliedChange) => void
  readonly lockFence: LockFenceZnode | undefined
  /** False if a server doesn't support container znodes. They are then created as persistent ones. */
  readonly supportsContainers: boolean
  readonly size?: MultiBatchLimits
  readonly signal?: AbortSignal
  readonly onProgress?: (doneCount: number, totalCount: number) => void
}

/** Thrown if another client changed a znode after it was compared. The caller should compare again, then retry. */
export class ConcurrentZnodeChangeError extends OperationError {
  override readonly name = 'ConcurrentZnodeChangeError'
  constructor(path: ByteString, cause: Error) {
    super(`${path} was changed by somebody else in the meantime`, { cause })
  }
}

/** Thrown when a write is rejected because this run has lost the lock. */
export class WriteAfterLostLockError extends OperationError {
  override readonly name = 'WriteAfterLostLockError'
}

const conflictErrors = [NoNodeError, BadVersionError, NodeExistsError, NotEmptyError]
const wrapIfConflict = (path: ByteString, error: Error): Error =>
  conflictErrors.some(errorClass => error instanceof errorClass) ? new ConcurrentZnodeChangeError(path, error) : error

/** The most multi requests in flight at a time: enough to keep the server busy without flooding it. */
const maxMultisInFlight = { maxRequests: 8, maxBytes: 4 * 1024 * 1024 }
const maxAclsInFlight = { maxRequests: 256, maxBytes: 4 * 1024 * 1024 }
/**
 * The size limit for one ZooKeeper request. Servers close the connection on larger ones, unless their jute.maxbuffer
 * was raised.
 */
const maxRequestBytes = 0xfffff

/**
 * Makes all changes in the diff.
 * @throws ConcurrentZnodeChangeError, WriteAfterLostLockError, ZookeeperConnectionLostError, or the ZooKeeperError of a rejected change
 */
export async function applySubtreeDiff(
  client: BatchClient,
  subtreeDiff: SubtreeDiff,
  options: ApplySubtreeOptions,
): Promise<void> {
  const { lockFence, size: batchLimits = defaultMultiBatchLimits, signal, onProgress, onApplied } = options
  const { acls } = subtreeDiff
  const totalChangeCount = countChanges(subtreeDiff)
  let appliedChangeCount = 0
  const reportProgress = (justApplied: readonly AppliedChange[]) => {
    for (const change of justApplied) onApplied?.(change)
    appliedChangeCount += justApplied.length
    onProgress?.(appliedChangeCount, totalChangeCount)
  }
  const closing = listAclsToClose(subtreeDiff)
  await setAcls(client, closing, options, () => {})
  const multiLimiter = new InFlightRequestLimiter(maxMultisInFlight)
  for (const batch of batchZnodeChanges(listChanges(subtreeDiff, options), batchLimits)) {
    signal?.throwIfAborted()
    // A server closes the connection for a request that is too large, which would fail those around it too.
    const goesAlone = batch.estimatedBytes > batchLimits.bytes
    await (goesAlone ? multiLimiter.drain() : multiLimiter.waitForCapacity(batch.estimatedBytes))
    multiLimiter.add(
      batch.estimatedBytes,
      commit(client, batch.changes, lockFence).then(() => reportProgress(batch.changes)),
    )
    if (goesAlone) await multiLimiter.drain()
  }
  await multiLimiter.drain()
  const closedPaths = new Set(closing.map(({ path }) => path))
  const finalAcls = acls.map(each => (closedPaths.has(each.path) ? { ...each, version: each.version + 1 } : each))
  await setAcls(client, finalAcls, options, () => reportProgress([{ kind: 'acl' }]))
}

/**
 * Returns temporary ACLs for the znodes that exist, and get an ACL that not everybody may read. Those who may read the
 * present data are not to see the backup's, nor the other way round.
 */
function listAclsToClose({ creates, sets, acls }: SubtreeDiff): SubtreeDiff['acls'] {
  const [created, overwritten] = [creates, sets].map(changes => new Set(changes.map(({ znode }) => znode.path)))
  return acls.flatMap(({ path, acl, version }) =>
    created?.has(path) || canAnyoneRead(acl)
      ? []
      : { path, version, acl: buildAclForUnfinishedRestore(overwritten?.has(path) ? [] : acl) },
  )
}

async function setAcls(
  client: BatchClient,
  acls: SubtreeDiff['acls'],
  { lockFence, signal }: ApplySubtreeOptions,
  onSet: () => void,
): Promise<void> {
  if (acls.length > 0 && lockFence) await commit(client, [], lockFence)
  const aclLimiter = new InFlightRequestLimiter(maxAclsInFlight)
  for (const { path, acl, version: aclVersion } of acls) {
    signal?.throwIfAborted()
    await aclLimiter.waitForCapacity(0)
    const setAclPromise = client.call(opCodes.setAcl, `setAcl ${path}`, requestWriter => {
      requestWriter.string(path)
      writeAcl(requestWriter, acl)
      requestWriter.int(aclVersion)
    })
    aclLimiter.add(
      0,
      setAclPromise.then(onSet, (error: Error) => Promise.reject(wrapIfConflict(path, error))),
    )
  }
  await aclLimiter.drain()
}

const countChanges = ({ creates, sets, removes, acls, counters }: SubtreeDiff): number =>
  creates.length + sets.length + removes.length + acls.length + counters.reduce((sum, { size }) => sum + size, 0)

function* listChanges(
  { creates, sets, counters, removes }: SubtreeDiff,
  { supportsContainers }: ApplySubtreeOptions,
): Generator<ZnodeChange> {
  for (const { znode, needsTemporaryAcl } of creates) {
    const znodeKind = supportsContainers ? znode.kind : 'persistent'
    yield {
      kind: 'create',
      znode: { ...znode, kind: znodeKind },
      acl: needsTemporaryAcl ? buildAclForUnfinishedRestore(znode.acl) : znode.acl,
    }
  }
  for (const { znode, version } of sets) yield { kind: 'set', path: znode.path, data: znode.data, version }
  for (const { path, size } of counters) for (let left = size; left > 0; left--) yield { kind: 'count', parent: path }
  for (const { path, version } of removes) yield { kind: 'remove', path, version }
}

async function commit(
  pipe: BatchClient,
  changes: readonly ZnodeChange[],
  lockFence: LockFenceZnode | undefined,
): Promise<void> {
  const [firstChange] = changes
  const lockFenceCheckOps: readonly ZnodeChange[] = lockFence ? [{ kind: 'check', ...lockFence }] : []
  const multiOperations = [...lockFenceCheckOps, ...changes]
  const label = `multi of ${changes.length} changes from ${firstChange ? getZnodeChangePath(firstChange) : 'a check'} on`
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  const encodeRequest = (writer: Parameters<Parameters<BatchClient['ask']>[1]>[0]) => {
    const pendingBytesBefore = writer.pendingByteCount
    for (const change of multiOperations) encodeZnodeChangeAsMultiOp(writer, change)
    writeMultiRequestTerminator(writer)
    const requestByteCount = writer.pendingByteCount - pendingBytesBefore
    if (requestByteCount > maxRequestBytes && firstChange)
      requestTooLargeError = new OperationError(
        `${getZnodeChangePath(firstChange)} makes a request of ${requestByteCount} bytes; servers take ${maxRequestBytes}, unless their jute.maxbuffer is raised`,
      )
  }
  let requestTooLargeError: Error | undefined
  pipe.ask(opCodes.multi, encodeRequest, (error, replyBody) => {
    if (error === zookeeperErrorCodes.connectionLoss) {
      const cause = requestTooLargeError ? { cause: requestTooLargeError } : undefined
      return reject(
        Object.assign(new ZookeeperConnectionLostError(`${label}: the connection was lost (${pipe.why})`, true), cause),
      )
    }
    if (error !== 0) return reject(toZookeeperError(error, label, ''))
    const failedOp = findFirstFailedOpInMulti(replyBody)
    if (!failedOp) return resolve()
    reject(toMultiError(multiOperations, failedOp, lockFence))
  })
  await promise
}

function toMultiError(
  changes: readonly ZnodeChange[],
  { opIndex, errorCode }: { readonly opIndex: number; readonly errorCode: number },
  lockFence: LockFenceZnode | undefined,
): Error {
  let opCountSoFar = 0
  const failedChange = changes.find(candidate => {
    opCountSoFar += countMultiOps(candidate)
    return opIndex < opCountSoFar
  })
  if (!failedChange) return toZookeeperError(errorCode, 'multi', '')
  const failedPath = getZnodeChangePath(failedChange)
  const serverError = toZookeeperError(errorCode, `${failedChange.kind} ${failedPath}`, '')
  if (failedChange.kind === 'check' && failedPath === lockFence?.path)
    return new WriteAfterLostLockError('another run has the lock, so this one stopped writing', { cause: serverError })
  return wrapIfConflict(failedPath, serverError)
}
