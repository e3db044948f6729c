// Applies a subtree diff to ZooKeeper, in an order that can be interrupted and repeated. ACLs come last, because they
// may lock us out of the znodes below. Each change checks the version that was compared, and each multi checks that
// this run still has the lock.

import { Failed } from '../../../base/errors.ts'
import { ActiveRequests } from '../../../clients/zookeeper/batch/active-requests.ts'
import type { BatchClient } from '../../../clients/zookeeper/batch/client.ts'
import { firstRefused, op, writeAcl } from '../../../clients/zookeeper/batch/protocol.ts'
import {
  BadVersion,
  ConnectionLost,
  code,
  errorOf,
  NodeExists,
  NoNode,
  NotEmpty,
} from '../../../clients/zookeeper/session/errors.ts'
import { temporaryAcl } from '../../../clients/zookeeper/temporary-acl.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import {
  type BatchSize,
  batches,
  changedPath,
  endParts,
  partsOf,
  usualBatch,
  writeChange,
  type ZnodeChange,
} from './changes.ts'
import type { Difference } from './compare.ts'

/** A znode whose version is raised by whoever takes the lock. Writes check it to detect a lost lock. */
export interface Fence {
  readonly path: ByteString
  readonly version: number
}

export interface ApplyOptions {
  readonly fence: Fence | undefined
  readonly hasCredentials: boolean
  /** False if a server doesn't support container znodes. They are then created as persistent ones. */
  readonly hasContainers: boolean
  readonly size?: BatchSize
  readonly signal?: AbortSignal
  readonly onProgress?: (done: number, of: number) => void
}

/** Somebody else changed the znode after it was compared. Compare again, then retry. */
export class ChangedMeanwhile extends Failed {
  override readonly name = 'ChangedMeanwhile'
  constructor(path: ByteString, cause: Error) {
    super(`${path} was changed by somebody else in the meantime`, { cause })
  }
}

/** Thrown when a write is rejected because this run has lost the lock. */
export class FencedOff extends Failed {
  override readonly name = 'FencedOff'
}

const conflicts = [NoNode, BadVersion, NodeExists, NotEmpty]
const unlessConflict = (path: ByteString, refused: Error): Error =>
  conflicts.some(Conflict => refused instanceof Conflict) ? new ChangedMeanwhile(path, refused) : refused

/** Enough requests at a time to keep the server busy without flooding it. */
const multisUnderWay = { requests: 8, bytes: 4 * 1024 * 1024 }
const aclsUnderWay = { requests: 256, bytes: 4 * 1024 * 1024 }
/** Servers close the connection on larger requests, unless their jute.maxbuffer was raised. */
const largestRequest = 0xfffff

/**
 * Makes all changes in the diff.
 * @throws ConcurrentChangeError, FencedOffError, ConnectionLost, or the ZooKeeperError of a rejected change
 */
export async function apply(pipe: BatchClient, difference: Difference, options: ApplyOptions): Promise<void> {
  const { fence, size = usualBatch, signal, onProgress } = options
  const { acls } = difference
  const total = totalOf(difference)
  let done = 0
  const progress = (more: number) => {
    done += more
    onProgress?.(done, total)
  }
  const multis = new ActiveRequests(multisUnderWay)
  for (const batch of batches(changesOf(difference, options), size)) {
    signal?.throwIfAborted()
    await multis.room(batch.bytes)
    multis.add(
      batch.bytes,
      commit(pipe, batch.changes, fence).then(() => progress(batch.changes.length)),
    )
  }
  await multis.drained()
  if (acls.length > 0 && fence) await commit(pipe, [], fence)
  const setting = new ActiveRequests(aclsUnderWay)
  for (const { path, acl, version } of acls) {
    signal?.throwIfAborted()
    await setting.room(0)
    const set = pipe.call(op.setAcl, `setAcl ${path}`, to => {
      to.string(path)
      writeAcl(to, acl)
      to.int(version)
    })
    setting.add(
      0,
      set.then(
        () => progress(1),
        (refused: Error) => Promise.reject(unlessConflict(path, refused)),
      ),
    )
  }
  await setting.drained()
}

const totalOf = ({ creates, sets, removes, acls, counters }: Difference): number =>
  creates.length + sets.length + removes.length + acls.length + counters.reduce((sum, { by }) => sum + by, 0)

function* changesOf(
  { creates, sets, counters, removes }: Difference,
  { hasCredentials, hasContainers }: ApplyOptions,
): Generator<ZnodeChange> {
  const temporary = temporaryAcl(hasCredentials)
  for (const { znode, temporarily } of creates) {
    const kind = hasContainers ? znode.kind : 'persistent'
    yield { kind: 'create', znode: { ...znode, kind }, acl: temporarily ? temporary : znode.acl }
  }
  for (const { znode, version } of sets) yield { kind: 'set', path: znode.path, data: znode.data, version }
  for (const { path, by } of counters) for (let left = by; left > 0; left--) yield { kind: 'count', parent: path }
  for (const { path, version } of removes) yield { kind: 'remove', path, version }
}

async function commit(pipe: BatchClient, changes: readonly ZnodeChange[], fence: Fence | undefined): Promise<void> {
  const [only] = changes
  const check: readonly ZnodeChange[] = fence ? [{ kind: 'check', ...fence }] : []
  const all = [...check, ...changes]
  const what = `multi of ${changes.length} changes from ${only ? changedPath(only) : 'a check'} on`
  const { promise, resolve, reject } = Promise.withResolvers<void>()
  const write = (to: Parameters<Parameters<BatchClient['ask']>[1]>[0]) => {
    const before = to.waiting
    for (const change of all) writeChange(to, change)
    endParts(to)
    const bytes = to.waiting - before
    if (bytes > largestRequest && only)
      largest = new Failed(
        `${changedPath(only)} makes a request of ${bytes} bytes; servers take ${largestRequest}, unless their jute.maxbuffer is raised`,
      )
  }
  let largest: Error | undefined
  pipe.ask(op.multi, write, (error, body) => {
    if (error === code.connectionLoss) {
      const cause = largest ? { cause: largest } : undefined
      return reject(Object.assign(new ConnectionLost(`${what}: the connection was lost (${pipe.why})`, true), cause))
    }
    if (error !== 0) return reject(errorOf(error, what, ''))
    const refused = firstRefused(body)
    if (!refused) return resolve()
    reject(refusal(all, refused, fence))
  })
  await promise
}

function refusal(
  all: readonly ZnodeChange[],
  { index, code: error }: { readonly index: number; readonly code: number },
  fence: Fence | undefined,
): Error {
  let at = 0
  const change = all.find(each => {
    at += partsOf(each)
    return index < at
  })
  if (!change) return errorOf(error, 'multi', '')
  const path = changedPath(change)
  const refused = errorOf(error, `${change.kind} ${path}`, '')
  if (change.kind === 'check' && path === fence?.path)
    return new FencedOff('another run has the lock, so this one stopped writing', { cause: refused })
  return unlessConflict(path, refused)
}
