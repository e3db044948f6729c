// Blocks taking a ZooKeeper member down while the remaining members have different data.

import { afterAbandoning } from '../../plan/abandon-advice.ts'
import {
  adviseOnDisagreement,
  disagree,
  findOddMembers,
  formatDisagreement,
} from '../../plan/facts/member-comparison.ts'
import { compareNames } from '../../plan/facts/ranks.ts'
import type { NodeName, Verdict } from '../../plan/types.ts'
import type { World } from '../context/world.ts'
import { type ComparedMembers, compareMembers } from '../discovery/compare-members.ts'

/**
 * Returns a disagreement among the other members, which blocks taking `node` down because any of them may lead next.
 * Members that can't be compared don't block, and a member that is already down may always be repaired.
 * @param purpose a diverged member may be rebuilt while another one is diverged too, unless it would copy from that one
 */
export async function findDisagreementWithout(
  world: World,
  node: NodeName,
  others: readonly NodeName[],
  purpose: 'restart' | 'rebuild',
): Promise<ComparedMembers | undefined> {
  // Compare the others first, and ask `node` only if they disagree: it may be switched off.
  const ofOthers = others.length < 2 ? undefined : await compareMembers(world, others)
  if (!ofOthers || !disagree(ofOthers)) return undefined
  const all = await compareMembers(world, [...others, node].toSorted(compareNames))
  if (!all.serving.some(({ name }) => name === node)) return undefined
  if (!disagree(all)) return ofOthers
  const odd = findOddMembers(all)
  const isCure = purpose === 'rebuild' && odd.includes(node) && !odd.some(name => name !== node && name === all.leader)
  return isCure ? undefined : all
}

/** Returns a failing gate verdict if `findBlockingDisagreement` finds a disagreement. */
export async function objectToDisagreement(
  ...asked: Parameters<typeof findDisagreementWithout>
): Promise<Verdict | undefined> {
  const found = await findDisagreementWithout(...asked)
  return (
    found && {
      well: false,
      saw: `ZooKeeper: ${formatDisagreement(found)}`,
      wanted: 'the same data on all that stay up',
      // Suggest abandoning the run first, because a paused run keeps the lock that a restore needs.
      remedy: afterAbandoning(adviseOnDisagreement(found, found.leader)),
    }
  )
}
