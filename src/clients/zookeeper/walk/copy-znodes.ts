// Copies all of ZooKeeper through its API, as lines like those of `inspect zookeeper --json`. The first line names the
// zxid, which is known only at the end, so the lines are buffered in compressed form.
import { OperationError } from '../../../base/errors.ts'
import { formatHex } from '../../../formats/zookeeper/damage.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { znodeKeyToPath } from '../../../formats/zookeeper/print-tree.ts'
import { dcosctlZnodePath } from '../../../formats/zookeeper/znode-path.ts'
import type { LargestZnode } from '../../../formats/zookeeper/znode-sizes.ts'
import type { BatchClient } from '../batch/client.ts'
import { readEphemeralOwner } from '../batch/stat.ts'
import { zookeeperSystemPath } from '../protected-paths.ts'
import { hasMaskedAclPasswordDigest } from '../temporary-acl.ts'
import { CompressedLineBuffer } from './compressed-lines.ts'
import { type CopyConsistency, maxListedChangedZnodes } from './consistency.ts'
import { findChangedZnodes, ZnodeStatFingerprints } from './find-changed.ts'
import { type WalkedZnode, walkZnodes } from './walk.ts'
import { formatApiZnodeLine } from './znode-line.ts'

export interface ZnodeApiDump {
  readonly claim: CopyConsistency
  readonly znodes: number
  readonly dataBytes: number
  readonly ephemerals: number
  readonly largest: LargestZnode
  /** The number of passes that checked all znodes for changes. */
  readonly looks: number
  /** Streams the copy. It can be called only once. */
  bytes(): AsyncGenerator<Uint8Array>
}

/**
 * Thrown if the user in the cluster file is not allowed to read some znodes. A copy without them would not be a backup.
 */
export class UnreadableZnodesError extends OperationError {
  override readonly name = 'UnreadableZnodesError'
}

const maxRecheckPasses = 4

/**
 * Reads all znodes through ZooKeeper's API, and reads again those that changed meanwhile.
 * @throws UnreadableZnodesError, ZookeeperConnectionLostError, ZooKeeperError
 */
export async function dumpAllZnodesThroughApi(client: BatchClient, signal: AbortSignal): Promise<ZnodeApiDump> {
  const lines = new CompressedLineBuffer()
  const seen = new ZnodeStatFingerprints()
  const sizes = new Map<ByteString, { readonly data: number; readonly isEphemeral: boolean }>()
  const masked: ByteString[] = []
  const keep = (znode: WalkedZnode) => {
    const { path, data, acl, stat } = znode
    if (hasMaskedAclPasswordDigest(acl)) masked.push(path)
    seen.add(path, stat)
    sizes.set(path, { data: data?.length ?? 0, isEphemeral: readEphemeralOwner(stat) !== 0n })
    lines.put(path, formatApiZnodeLine(znode))
  }
  const read = async (from: readonly ByteString[]) => {
    const wanted = (path: ByteString) => path !== dcosctlZnodePath && !seen.has(path)
    const walked = await walkZnodes(client, from, { wanted, onZnode: keep })
    const hidden = [...walked.unreadable, ...masked]
    if (hidden.length > 0) throw notReadable(hidden)
    return walked.bounds
  }
  const bounds = await read(['/'])
  let { claim } = bounds
  let looks = 0
  for (let last = bounds.last; claim.claim !== 'exact' && looks < maxRecheckPasses; looks++) {
    signal.throwIfAborted()
    const look = await findChangedZnodes(client, seen)
    const changed = [...look.changed, ...look.gone]
    claim =
      changed.length === 0
        ? { claim: 'exact', zxid: last }
        : changed.length <= maxListedChangedZnodes
          ? { claim: 'except', zxid: last, changed }
          : { claim: 'fuzzy', first: bounds.first, last: look.last, changed: changed.length }
    if (changed.length === 0 || looks === maxRecheckPasses - 1) continue
    for (const path of look.gone) {
      seen.remove(path)
      sizes.delete(path)
      lines.remove(path)
    }
    last = (await read(look.changed)).last
    if (last < look.last) last = look.last
  }
  lines.flush()
  const all = [...sizes.values()]
  let largest: LargestZnode = { key: '', bytes: 0 }
  for (const [key, { data: bytes }] of sizes) if (bytes > largest.bytes) largest = { key, bytes }
  const totals = {
    znodes: all.length,
    dataBytes: all.reduce((sum, { data }) => sum + data, 0),
    ephemerals: all.filter(({ isEphemeral }) => isEphemeral).length,
  }
  return {
    claim,
    looks,
    largest,
    ...totals,
    async *bytes() {
      yield Buffer.from(`${formatHeaderLine(claim, totals, client.chroot)}\n`)
      yield* lines.bytes()
    },
  }
}

function notReadable(paths: readonly ByteString[]): UnreadableZnodesError {
  const [first = ''] = paths
  const others = paths.length > 1 ? ` and ${paths.length - 1} more` : ''
  return new UnreadableZnodesError(
    `${znodeKeyToPath(first)}${others} can't be read, or their ACLs not seen whole: zookeeper.auth in the cluster file must be a user that may`,
  )
}

/** Formats the first line of the copy, like that of `inspect`. */
const formatHeaderLine = (claim: CopyConsistency, totals: object, chroot: ByteString): string =>
  JSON.stringify({
    zxid: claim.claim === 'fuzzy' ? null : formatHex(claim.zxid),
    ...totals,
    claim: claim.claim,
    ...(claim.claim === 'except' ? { changed: claim.changed.map(znodeKeyToPath) } : {}),
    ...(claim.claim === 'fuzzy'
      ? { first: formatHex(claim.first), last: formatHex(claim.last), changed: claim.changed }
      : {}),
    way: 'api',
    leftOut: [dcosctlZnodePath],
    ofTheServer: chroot === '' ? [zookeeperSystemPath] : [],
    ...(chroot === '' ? {} : { chroot: znodeKeyToPath(chroot) }),
  })
