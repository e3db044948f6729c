// Counts what each quota of ZooKeeper limits.
// Servers write /zookeeper/quota/PATH/zookeeper_stats without transactions, so a replay has to
// count too (DataTree.setupQuota, updateCount, updateBytes).

import { ByteSpan } from './byte-range.ts'
import type { ByteString } from './jute.ts'
import type { ZnodeTree } from './tree.ts'

export const quotasPath = '/zookeeper/quota'
const QUOTA_BYTES = Buffer.from(quotasPath)
const LIMITS = '/zookeeper_limits'
const STATS = '/zookeeper_stats'

export interface Quota {
  readonly path: ByteString
  readonly hardLimit: Readonly<Record<'znodes' | 'bytes', number | undefined>>
  readonly usage: Readonly<Record<'znodes' | 'bytes', number>>
}

/** @param texts the data of the znodes below /zookeeper/quota, such as `count=-1,bytes=-1=;countHardLimit=8` */
export function parseQuotas(texts: ReadonlyMap<ByteString, string>): readonly Quota[] {
  return [...texts].flatMap(([key, limits]) => {
    if (!key.endsWith(LIMITS)) return []
    const path = key.slice(quotasPath.length, -LIMITS.length)
    const stats = texts.get(`${quotasPath}${path}${STATS}`) ?? ''
    return {
      path,
      hardLimit: { znodes: readNumber(limits, 'countHardLimit'), bytes: readNumber(limits, 'byteHardLimit') },
      usage: { znodes: readNumber(stats, 'count') ?? 0, bytes: readNumber(stats, 'bytes') ?? 0 },
    }
  })
}

/** Returns undefined for -1, which means no limit (StatsTrack.java). */
function readNumber(text: string, name: string): number | undefined {
  const digits = new RegExp(`(?:^|[,;])${name}=(\\d+)`).exec(text)?.[1]
  return digits === undefined ? undefined : Number(digits)
}

export function findPathsWithQuota(tree: ZnodeTree): string[] {
  const paths: string[] = []
  for (const handle of tree.znodes.handles()) {
    if (!isQuotaPath(tree.znodes.path(handle))) continue
    const key = tree.znodes.key(handle)
    if (key.startsWith(`${quotasPath}/`) && key.endsWith(LIMITS))
      paths.push(key.slice(quotasPath.length, -LIMITS.length))
  }
  return paths
}

export const isQuotaPath = (path: ByteSpan): boolean => path.startsWith(QUOTA_BYTES)

export class QuotaUsage {
  readonly #key: string
  readonly #limited: Buffer
  #count = 0
  #bytes = 0

  constructor(key: string) {
    this.#key = key
    this.#limited = Buffer.from(key, 'latin1')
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
    const stats = tree.znodes.findKey(`${quotasPath}${this.#key}${STATS}`)
    const data = Buffer.from(`count=${this.#count},bytes=${this.#bytes}`)
    if (stats !== 0) tree.znodes.setData(stats, new ByteSpan(data, 0, data.length))
  }
}
