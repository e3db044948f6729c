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

/** Computes size statistics for each subtree that starts `depth` path segments under `below`. */
export async function computeZnodeStats(
  batches: AsyncIterable<readonly (readonly [key: string, znode: Znode])[]>,
  depth: number,
  below = '/',
): Promise<ZnodeTreeStats> {
  const root = pathToZnodeKey(below)
  const isIn = subtreeMatcher(below)
  const groups = new Map<string, SizeHistogram>()
  const whole = new SizeHistogram()
  const foreign = new Set<string>()
  const add = ([key, znode]: readonly [key: string, znode: Znode]) => {
    const top = truncatePath(key, '', 1)
    if (top !== '' && !isDcosSystemZnode(top)) foreign.add(znodeKeyToPath(top))
    if (!isIn(key)) return
    const name = truncatePath(key, root, depth)
    const group = groups.get(name) ?? new SizeHistogram()
    groups.set(name, group)
    group.add(znode)
    whole.add(znode)
  }
  for await (const batch of batches) for (const each of batch) add(each)
  const subtrees = [...groups].map(([key, count]) => ({ path: znodeKeyToPath(key), ...count.sizes() }))
  subtrees.sort((a, b) => (a.path < b.path ? -1 : 1))
  return { whole: whole.sizes(), subtrees, foreign: [...foreign].sort() }
}

/** Cuts `key` after the first `depth` path segments below `root`. */
function truncatePath(key: string, root: string, depth: number): string {
  let end = root.length
  for (let left = depth; left > 0 && end < key.length; left--) {
    const next = key.indexOf('/', end + 1)
    end = next < 0 ? key.length : next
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
    const ascending = [...this.#times].sort(([a], [b]) => a - b)
    const mean = this.#znodes === 0 ? 0 : this.#bytes / this.#znodes
    return {
      znodes: this.#znodes,
      bytes: this.#bytes,
      min: ascending.at(0)?.[0] ?? 0,
      mean: Math.round(mean * 10) / 10,
      p99: atRank(ascending, Math.ceil(0.99 * this.#znodes)),
      max: ascending.at(-1)?.[0] ?? 0,
      withoutAcl: this.#withoutAcl,
    }
  }
}

function atRank(ascending: readonly (readonly [size: number, times: number])[], rank: number): number {
  let seen = 0
  for (const [size, times] of ascending) {
    seen += times
    if (seen >= rank) return size
  }
  return 0
}
