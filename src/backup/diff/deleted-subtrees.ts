// Finds, for each top-level znode, the path at which most of its deleted znodes have gone.

import { isInQueue } from '../../formats/zookeeper/parent-table.ts'
import { getParentZnodePath, getTopLevelPath, listAncestors } from '../../formats/zookeeper/znode-path.ts'

/** More deleted subtrees than this are those of a queue, and change no result. */
const maxRoots = 100_000

function findLargest(countByPath: ReadonlyMap<string, number>): readonly [path: string, count: number] {
  return [...countByPath].reduce((largest, entry) => (entry[1] > largest[1] ? entry : largest))
}

/** Returns the subtree that had most of the znodes, or else the parent that has lost the most. */
function findPlaceOfDeletion(countByRoot: ReadonlyMap<string, number>): string {
  const total = [...countByRoot.values()].reduce((sum, count) => sum + count, 0)
  const [largestRoot, largestCount] = findLargest(countByRoot)
  if (largestCount * 2 > total) return largestRoot

  const countByParent = new Map<string, number>()
  for (const [root, count] of countByRoot) {
    const parent = getParentZnodePath(root)
    countByParent.set(parent, (countByParent.get(parent) ?? 0) + count)
  }
  return findLargest(countByParent)[0]
}

export class DeletedSubtrees {
  /** The deleted znodes whose parents are still there, each with the size of its subtree. */
  readonly #countByRoot = new Map<string, number>()

  /** Takes the deleted znodes, parents first. The entries of a queue are meant to go. */
  add(path: string): void {
    if (isInQueue(path)) return
    const root = listAncestors(path).find(ancestor => this.#countByRoot.has(ancestor)) ?? path
    if (root === path && this.#countByRoot.size === maxRoots) return
    this.#countByRoot.set(root, (this.#countByRoot.get(root) ?? 0) + 1)
  }

  /** Returns the place of the deletion for each top-level znode that has lost any. */
  findPlaces(): ReadonlyMap<string, string> {
    const rootsByTop = Map.groupBy(this.#countByRoot, ([root]) => getTopLevelPath(root))
    return new Map([...rootsByTop].map(([top, roots]) => [top, findPlaceOfDeletion(new Map(roots))]))
  }
}
