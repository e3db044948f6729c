// Objects to taking a ZooKeeper member down while those that stay up have different data.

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
 * Returns the disagreement that forbids it: any of the others may lead next. What can't be compared
 * forbids nothing, and a member that is down already may always be repaired.
 * @param purpose an odd member may be rebuilt beside another odd one, unless it would copy from that
 */
export async function findDisagreementWithout(
  world: World,
  node: NodeName,
  others: readonly NodeName[],
  purpose: 'restart' | 'rebuild',
): Promise<ComparedMembers | undefined> {
  // The node is asked only then: it may be switched off.
  const ofOthers = others.length < 2 ? undefined : await compareMembers(world, others)
  if (!ofOthers || !disagree(ofOthers)) return undefined
  const all = await compareMembers(world, [...others, node].toSorted(compareNames))
  if (!all.serving.some(({ name }) => name === node)) return undefined
  if (!disagree(all)) return ofOthers
  const odd = findOddMembers(all)
  const isCure = purpose === 'rebuild' && odd.includes(node) && !odd.some(name => name !== node && name === all.leader)
  return isCure ? undefined : all
}

/** Returns the verdict of a gate if `findDisagreementWithout` finds one. */
export async function objectToDisagreement(
  ...asked: Parameters<typeof findDisagreementWithout>
): Promise<Verdict | undefined> {
  const found = await findDisagreementWithout(...asked)
  return (
    found && {
      well: false,
      saw: `ZooKeeper: ${formatDisagreement(found)}`,
      wanted: 'the same data on all that stay up',
      // A paused run keeps the lock that a restore needs.
      remedy: afterAbandoning(adviseOnDisagreement(found, found.leader)),
    }
  )
}
