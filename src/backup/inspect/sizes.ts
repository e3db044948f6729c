// Measures subtrees of ZooKeeper, and finds znodes without an ACL.
import { isDcosSystemZnode } from '../../cluster/dcos/znodes.ts'
import { isOpenAcl } from '../../formats/zookeeper/acl.ts'
import { znodeKeyToPath } from '../../formats/zookeeper/print-tree.ts'
import type { Znode } from '../../formats/zookeeper/tree.ts'
import { pathToZnodeKey, subtreeMatcher } from './subtree.ts'

/** Size statistics of a set of znodes, in bytes of data. A znode without data counts as 0. */
export interface ZnodeSizeStats {
  readonly znodes: number
  readonly bytes: number
  readonly min: number
  readonly mean: number
  /** The 99th percentile of the sizes (nearest rank). */
  readonly p99: number
  readonly max: number
  /**
   * The number of znodes whose ACL is just world:anyone:cdrwa, so that anybody who reaches ZooKeeper can change them.
   */
  readonly withoutAcl: number
}

export interface ZnodeTreeStats {
  readonly whole: ZnodeSizeStats
  readonly subtrees: readonly (ZnodeSizeStats & { readonly path: string })[]
  /** Top-level znodes that DC/OS did not create, which means that something else uses this ensemble. */
  readonly foreign: readonly string[]
}

/** Computes size statistics for each subtree that starts `depth` path segments under `rootPath`. */
export async function computeZnodeStats(
  batches: AsyncIterable<readonly (readonly [key: string, znode: Znode])[]>,
  depth: number,
  rootPath = '/',
): Promise<ZnodeTreeStats> {
  const root = pathToZnodeKey(rootPath)
  const isIn = subtreeMatcher(rootPath)
  const groups = new Map<string, SizeHistogram>()
  const totals = new SizeHistogram()
  const foreignRoots = new Set<string>()
  const add = ([key, znode]: readonly [key: string, znode: Znode]) => {
    const topKey = truncatePath(key, '', 1)
    if (topKey !== '' && !isDcosSystemZnode(topKey)) foreignRoots.add(znodeKeyToPath(topKey))
    if (!isIn(key)) return
    const name = truncatePath(key, root, depth)
    const group = groups.get(name) ?? new SizeHistogram()
    groups.set(name, group)
    group.add(znode)
    totals.add(znode)
  }
  for await (const batch of batches) for (const entry of batch) add(entry)
  const subtrees = [...groups].map(([key, count]) => ({ path: znodeKeyToPath(key), ...count.sizes() }))
  subtrees.sort((a, b) => (a.path < b.path ? -1 : 1))
  return { whole: totals.sizes(), subtrees, foreign: [...foreignRoots].sort() }
}

/** Cuts `key` after the first `depth` path segments below `root`. */
function truncatePath(key: string, root: string, depth: number): string {
  let end = root.length
  for (let levelsLeft = depth; levelsLeft > 0 && end < key.length; levelsLeft--) {
    const nextSlash = key.indexOf('/', end + 1)
    end = nextSlash < 0 ? key.length : nextSlash
  }
  return key.slice(0, end)
}

/** Counts how often each size occurs. This saves memory, because there are few distinct sizes. */
class SizeHistogram {
  readonly #times = new Map<number, number>()
  #znodes = 0
  #bytes = 0
  #withoutAcl = 0

  add({ data, acl }: Znode): void {
    const size = data?.length ?? 0
    this.#times.set(size, (this.#times.get(size) ?? 0) + 1)
    this.#znodes++
    this.#bytes += size
    if (acl && isOpenAcl(acl)) this.#withoutAcl++
  }

  sizes(): ZnodeSizeStats {
    const sortedSizes = [...this.#times].sort(([a], [b]) => a - b)
    const mean = this.#znodes === 0 ? 0 : this.#bytes / this.#znodes
    return {
      znodes: this.#znodes,
      bytes: this.#bytes,
      min: sortedSizes.at(0)?.[0] ?? 0,
      mean: Math.round(mean * 10) / 10,
      p99: atRank(sortedSizes, Math.ceil(0.99 * this.#znodes)),
      max: sortedSizes.at(-1)?.[0] ?? 0,
      withoutAcl: this.#withoutAcl,
    }
  }
}

function atRank(sortedSizes: readonly (readonly [size: number, times: number])[], rank: number): number {
  let seenCount = 0
  for (const [size, times] of sortedSizes) {
    seenCount += times
    if (seenCount >= rank) return size
  }
  return 0
}
