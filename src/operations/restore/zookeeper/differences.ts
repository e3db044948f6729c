// Counts what a restore of the whole tree would create, update and delete.

import type { DataTree } from '../../../formats/zookeeper/data-tree.ts'
import { diffDataTrees } from '../../../formats/zookeeper/diff-states.ts'

/** A number of paths, with the first few as examples. */
export interface PathCountWithExamples {
  count: number
  readonly first: string[]
}

export interface TreeRestoreChanges {
  readonly created: PathCountWithExamples
  readonly set: PathCountWithExamples
  readonly deleted: PathCountWithExamples
}

const emptyCount = (): PathCountWithExamples => ({ count: 0, first: [] })
const maxExamplePaths = 3

function add(to: PathCountWithExamples, path: string): void {
  to.count++
  if (to.first.length < maxExamplePaths) to.first.push(path)
}

const isRestored = (key: string): boolean => !/^\/(zookeeper|dcosctl)(\/|$)/.test(key)

export async function countTreeRestoreChanges(backup: DataTree, current: DataTree): Promise<TreeRestoreChanges> {
  const changes = { created: emptyCount(), set: emptyCount(), deleted: emptyCount() }
  // Pass the backup as the second tree: that one is read in fewer passes, and the store may be remote.
  for await (const { path, change, before, after } of diffDataTrees(current, backup, isRestored)) {
    const [isNow, isThen] = [before?.isEphemeral === false, after?.isEphemeral === false]
    if (isNow && isThen) {
      if (change !== 'stat') add(changes.set, path)
    } else if (isNow || isThen) {
      add(isThen ? changes.created : changes.deleted, path)
    }
  }
  return changes
}
