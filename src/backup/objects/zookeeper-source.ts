// Chooses the member that ZooKeeper is copied from: one with the data of the majority.

import { toStderr } from '../../base/text/terminal.ts'
import { points, textColumns, wrap } from '../../base/text/wrap.ts'
import type { World } from '../../cluster/context/world.ts'
import {
  type ComparedMembers,
  compareMemberCounts,
  compareMembersDeeply,
} from '../../cluster/discovery/compare-members.ts'
import { isKnownOdd } from '../../cluster/discovery/odd-members.ts'
import type { PlannedObject } from '../../plan/actions.ts'
import {
  adviseOnDisagreement,
  disagree,
  findOddMembers,
  formatDisagreement,
  sortByTrust,
} from '../../plan/facts/member-comparison.ts'
import type { NodeName } from '../../plan/types.ts'

export interface ChosenSource {
  readonly from: NodeName
  /** Fields to add to the object's content in the manifest. */
  readonly marks: { readonly noMajority?: true; readonly oddMembers?: NodeName[] }
}

interface EarlierTries {
  /** Members whose files produced a wrong tree, or no tree at all. */
  readonly rejected: Set<NodeName>
  readonly warnings: Set<string>
}

const earlierTries = new WeakMap<World['hosts'], EarlierTries>()

function getEarlierTries({ hosts }: World): EarlierTries {
  const tries = earlierTries.get(hosts) ?? { rejected: new Set(), warnings: new Set() }
  earlierTries.set(hosts, tries)
  return tries
}

/**
 * Marks a member as a bad source. The next attempt prefers other members, and first finds out which ones have the right
 * tree.
 */
export const rejectSource = (world: World, name: NodeName): void => void getEarlierTries(world).rejected.add(name)

/**
 * Chooses the member to copy from. The members are compared again, because the plan may be days old.
 * @param witnesses the members to compare
 */
export async function chooseSource(
  world: World,
  { from: planned, orElse = [] }: Pick<PlannedObject, 'from' | 'orElse'>,
  signal: AbortSignal,
  witnesses: readonly NodeName[] = [planned, ...orElse],
): Promise<ChosenSource> {
  if (witnesses.length < 2) return { from: planned, marks: {} }
  const { rejected } = getEarlierTries(world)
  // Use the order of the cluster file, so that every attempt produces the same message.
  const names = world.file.masters.flatMap(({ name }) => (witnesses.includes(name) ? [name] : []))
  const compared = await (rejected.size > 0 ? compareMembersDeeply : compareMemberCounts)(world, names, signal)
  const from = sortByTrust([planned, ...orElse], compared).find(name => !rejected.has(name)) ?? planned
  if (!disagree(compared)) return { from, marks: isKnownOdd(world, from) ? { noMajority: true } : {} }
  warnOnce(world, compared)
  const isOfMajority = compared.hasMajority && compared.groups[0]?.includes(from)
  const oddMembers = [...findOddMembers(compared)]
  return { from, marks: { ...(!isOfMajority && { noMajority: true }), ...(oddMembers.length > 0 && { oddMembers }) } }
}

/** Warns even in scheduled backups: the backup is good, but somebody has to repair the member. */
function warnOnce(world: World, compared: ComparedMembers): void {
  const { warnings } = getEarlierTries(world)
  const advice = adviseOnDisagreement(compared, compared.leader)
  if (warnings.has(advice)) return
  warnings.add(advice)
  const warning = wrap(`Warning: ZooKeeper's members disagree: ${formatDisagreement(compared)}.`, textColumns)
  toStderr(`${[...warning, ...points([advice])].join('\n')}\n`)
}
