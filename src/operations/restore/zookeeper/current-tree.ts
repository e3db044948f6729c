// Reads the current trees of ZooKeeper's members, to preview a restore.

import { masterNames, type World } from '../../../cluster/context/world.ts'
import { compareMembersDeeply } from '../../../cluster/discovery/compare-members.ts'
import { compareTrees, type TreeGroup } from '../../../cluster/discovery/member-trees.ts'
import { disagree, formatDisagreement, sortByTrust } from '../../../plan/facts/member-comparison.ts'
import type { UnreadMembers } from './preview.ts'

export interface CurrentTrees {
  /** One tree for each group of members with the same data. */
  readonly trees: readonly TreeGroup[]
  readonly disagreement: string | undefined
  readonly unread: UnreadMembers | undefined
}

/** Reads the trees of all members, because any single one may be the one that has lost data. */
export async function readCurrentTrees(world: World): Promise<CurrentTrees> {
  const names = masterNames(world)
  const compared = await compareMembersDeeply(world, names)
  const [best, ...others] = sortByTrust(
    compared.serving.map(({ name }) => name),
    compared,
  )
  // Fall back to one member: its files may fit into memory when those of all members don't.
  const triesOne = compared.ofFiles.trees.length === 0 && best !== undefined && others.length > 0
  const { trees } = triesOne ? await compareTrees(world, [best]) : compared.ofFiles
  const members = names.filter(name => !trees.some(({ members }) => members.includes(name)))
  const reason = [...compared.ofFiles.notCompared, ...compared.notCompared].find(({ name }) => members.includes(name))
  return {
    trees,
    disagreement: disagree(compared) ? formatDisagreement(compared) : undefined,
    unread: reason && { members, why: reason.why },
  }
}
