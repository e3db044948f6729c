// Copies all of ZooKeeper through its API, as lines like those of `inspect zookeeper --json`. The first line names the
// zxid, which is known only at the end, so the lines are buffered in compressed form.
import { Failed } from '../../../base/errors.ts'
import { hex } from '../../../formats/zookeeper/damage.ts'
import type { ByteString } from '../../../formats/zookeeper/jute.ts'
import { renderPath } from '../../../formats/zookeeper/print-tree.ts'
import { ownPath } from '../../../formats/zookeeper/znode-path.ts'
import type { LargestZnode } from '../../../formats/zookeeper/znode-sizes.ts'
import type { BatchClient } from '../batch/client.ts'
import { ownerOf } from '../batch/stat.ts'
import { serverPath } from '../protected-paths.ts'
import { isMasked } from '../temporary-acl.ts'
import { CompressedLines } from './compressed-lines.ts'
import { findChanged, SeenZnodes } from './confirm.ts'
import { type Consistency, namedAtMost } from './consistency.ts'
import { type SeenZnode, walkZnodes } from './walk.ts'
import { apiZnodeLine } from './znode-line.ts'

export interface ZnodesCopy {
  readonly claim: Consistency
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
export class NotReadable extends Failed {
  override readonly name = 'NotReadable'
}

const looksAtMost = 4

/** @throws NotReadable, ConnectionLost, ZooKeeperError */
export async function copyZnodes(pipe: BatchClient, signal: AbortSignal): Promise<ZnodesCopy> {
  const lines = new CompressedLines()
  const seen = new SeenZnodes()
  const sizes = new Map<ByteString, { readonly data: number; readonly isEphemeral: boolean }>()
  const masked: ByteString[] = []
  const keep = (znode: SeenZnode) => {
    const { path, data, acl, stat } = znode
    if (isMasked(acl)) masked.push(path)
    seen.add(path, stat)
    sizes.set(path, { data: data?.length ?? 0, isEphemeral: ownerOf(stat) !== 0n })
    lines.put(path, apiZnodeLine(znode))
  }
  const read = async (from: readonly ByteString[]) => {
    const wanted = (path: ByteString) => path !== ownPath && !seen.has(path)
    const walked = await walkZnodes(pipe, from, { wanted, onZnode: keep })
    const hidden = [...walked.unreadable, ...masked]
    if (hidden.length > 0) throw notReadable(hidden)
    return walked.bounds
  }
  const bounds = await read(['/'])
  let { claim } = bounds
  let looks = 0
  for (let last = bounds.last; claim.claim !== 'exact' && looks < looksAtMost; looks++) {
    signal.throwIfAborted()
    const look = await findChanged(pipe, seen)
    const changed = [...look.changed, ...look.gone]
    claim =
      changed.length === 0
        ? { claim: 'exact', zxid: last }
        : changed.length <= namedAtMost
          ? { claim: 'except', zxid: last, changed }
          : { claim: 'fuzzy', first: bounds.first, last: look.last, changed: changed.length }
    if (changed.length === 0 || looks === looksAtMost - 1) continue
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
      yield Buffer.from(`${headOf(claim, totals)}\n`)
      yield* lines.bytes()
    },
  }
}

function notReadable(paths: readonly ByteString[]): NotReadable {
  const [first = ''] = paths
  const others = paths.length > 1 ? ` and ${paths.length - 1} more` : ''
  return new NotReadable(
    `${renderPath(first)}${others} can't be read, or their ACLs not seen whole: zookeeper.auth in the cluster file must be a user that may`,
  )
}

/** Formats the first line of the copy, like that of `inspect`. */
const headOf = (claim: Consistency, totals: object): string =>
  JSON.stringify({
    zxid: claim.claim === 'fuzzy' ? null : hex(claim.zxid),
    ...totals,
    claim: claim.claim,
    ...(claim.claim === 'except' ? { changed: claim.changed.map(renderPath) } : {}),
    ...(claim.claim === 'fuzzy' ? { first: hex(claim.first), last: hex(claim.last), changed: claim.changed } : {}),
    way: 'api',
    leftOut: [ownPath],
    ofTheServer: [serverPath],
  })
