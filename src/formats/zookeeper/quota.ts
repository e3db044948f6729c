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

/** @param textByPath the data of the znodes below /zookeeper/quota, such as `count=-1,bytes=-1=;countHardLimit=8` */
export function parseQuotas(textByPath: ReadonlyMap<ByteString, string>): readonly Quota[] {
  return [...textByPath].flatMap(([znodePath, limitsText]) => {
    if (!znodePath.endsWith(LIMITS)) return []
    const path = znodePath.slice(quotasPath.length, -LIMITS.length)
    const statsText = textByPath.get(`${quotasPath}${path}${STATS}`) ?? ''
    return {
      path,
      hardLimit: { znodes: readNumber(limitsText, 'countHardLimit'), bytes: readNumber(limitsText, 'byteHardLimit') },
      usage: { znodes: readNumber(statsText, 'count') ?? 0, bytes: readNumber(statsText, 'bytes') ?? 0 },
    }
  })
}

/** Returns undefined for -1, which means no limit (StatsTrack.java). */
function readNumber(text: string, fieldName: string): number | undefined {
  const digits = new RegExp(`(?:^|[,;])${fieldName}=(\\d+)`).exec(text)?.[1]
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

  constructor(limitedPath: string) {
    this.#key = limitedPath
    this.#limited = Buffer.from(limitedPath, 'latin1')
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
    const statsHandle = tree.znodes.findKey(`${quotasPath}${this.#key}${STATS}`)
    const statsData = Buffer.from(`count=${this.#count},bytes=${this.#bytes}`)
    if (statsHandle !== 0) tree.znodes.setData(statsHandle, new ByteSpan(statsData, 0, statsData.length))
  }
}
