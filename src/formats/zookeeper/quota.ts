// Counts what each quota of ZooKeeper limits.
// Servers write /zookeeper/quota/PATH/zookeeper_stats without transactions, so a replay has to
// count too (DataTree.setupQuota, updateCount, updateBytes).

import { ByteSpan } from './byte-range.ts'
import type { ZnodeTree } from './tree.ts'

const QUOTAS = '/zookeeper/quota'
const QUOTA_BYTES = Buffer.from(QUOTAS)
const LIMITS = '/zookeeper_limits'
const STATS = '/zookeeper_stats'

export function findPathsWithQuota(tree: ZnodeTree): string[] {
  const limited: string[] = []
  for (const handle of tree.znodes.handles()) {
    if (!isQuotaPath(tree.znodes.path(handle))) continue
    const key = tree.znodes.key(handle)
    if (key.startsWith(`${QUOTAS}/`) && key.endsWith(LIMITS)) limited.push(key.slice(QUOTAS.length, -LIMITS.length))
  }
  return limited
}

export const isQuotaPath = (path: ByteSpan): boolean => path.startsWith(QUOTA_BYTES)

export class QuotaUsage {
  readonly #key: string
  readonly #limited: Buffer
  #count = 0
  #bytes = 0

  constructor(limited: string) {
    this.#key = limited
    this.#limited = Buffer.from(limited, 'latin1')
  }

  add(path: ByteSpan, dataBytes: number): void {
    if (!path.startsWith(this.#limited)) return
    if (path.length > this.#limited.length && path.bytes[path.start + this.#limited.length] !== 0x2f) return
    this.#count++
    this.#bytes += dataBytes
  }

  addAll({ znodes }: ZnodeTree): void {
    for (const handle of znodes.handles()) this.add(znodes.path(handle), znodes.dataBytes(handle))
  }

  /** Writes the counts as a server would show them. */
  settle(tree: ZnodeTree): void {
    const stats = tree.znodes.findKey(`${QUOTAS}${this.#key}${STATS}`)
    const data = Buffer.from(`count=${this.#count},bytes=${this.#bytes}`)
    if (stats !== 0) tree.znodes.setData(stats, new ByteSpan(data, 0, data.length))
  }
}
