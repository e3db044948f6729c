// Chooses the deletion that `--undelete` undoes. Applications delete all day, so it never guesses. Pure.

import type { Deletion } from '../../../formats/zookeeper/deletions.ts'

/** Each test of a deletion looks at all others. Among more than these, the operator chooses. */
const maxTestedDeletions = 200

/**
 * True if no lasting child that the path had at the beginning of this deletion has outlived it.
 * @param oldestLiveCzxid the creation of the oldest lasting child that the path has now
 */
function hasTakenAllChildren(
  deletion: Deletion,
  all: readonly Deletion[],
  oldestLiveCzxid: bigint | undefined,
): boolean {
  if (!deletion.children) return false
  if (oldestLiveCzxid !== undefined && oldestLiveCzxid < deletion.firstZxid) return false

  const tookSurvivor = ({ children }: Deletion) =>
    children !== undefined && children.oldestCzxid < deletion.firstZxid && children.lastZxid > deletion.lastZxid
  return !all.some(other => other !== deletion && tookSurvivor(other))
}

/** Returns the last deletion that has removed the path, or left it without lasting children. */
export function chooseDeletion(all: readonly Deletion[], oldestLiveCzxid: bigint | undefined): Deletion | undefined {
  const candidates = all
    .filter(({ removedTop, children }) => removedTop !== undefined || children !== undefined)
    .filter(({ removedTop, firstZxid }) => removedTop !== undefined || (oldestLiveCzxid ?? firstZxid) >= firstZxid)
    .toSorted((a, b) => (a.lastZxid < b.lastZxid ? 1 : -1))
  return candidates
    .slice(0, maxTestedDeletions)
    .find(deletion => deletion.removedTop !== undefined || hasTakenAllChildren(deletion, all, oldestLiveCzxid))
}

const maxListedDeletions = 5

/** Returns the largest ones, the latest of them first. */
export const listLargeDeletions = (all: readonly Deletion[]): readonly Deletion[] =>
  all
    .toSorted((a, b) => b.znodeCount - a.znodeCount || (a.lastZxid < b.lastZxid ? 1 : -1))
    .slice(0, maxListedDeletions)
    .toSorted((a, b) => (a.lastZxid < b.lastZxid ? 1 : -1))
