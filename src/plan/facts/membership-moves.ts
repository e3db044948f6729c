// The moves by which the servers of an ensemble get another list, and what holds during each.

import { haveSameRoles, type ServerList } from '../server-lines.ts'
import type { NodeName } from '../types.ts'
import { isVoter, keepsQuorumWithout } from './server-list.ts'

/**
 * `start`: empty machines start with the list. `restart`: servers get it one at a time. `reconfig`: ZooKeeper gives it
 * to all. `retire`: servers leave for good.
 */
export interface Move {
  readonly kind: 'start' | 'restart' | 'reconfig' | 'retire'
  readonly nodes: readonly NodeName[]
  readonly list: ServerList
  /** A restart of a new server alone, which may then have to wait for the others to get its list. */
  readonly isPromotion?: boolean
}

export interface MembershipMove extends Move {
  readonly before: Membership
}

export interface Membership {
  /** All members, dead ones too. */
  readonly list: ServerList
  /** The servers that run, each with the lists that it may have in memory or on its disk. */
  readonly listsByNode: ReadonlyMap<NodeName, readonly ServerList[]>
  readonly canReconfig: boolean
  /** True if a leader counts followers that its list lacks, as in 3.4. */
  readonly countsUnlisted: boolean
}

export const listRunning = ({ listsByNode }: Membership): readonly NodeName[] => [...listsByNode.keys()]

export function applyMove(membership: Membership, { kind, nodes: movedNodes, list: newList }: Move): Membership {
  const listsByNode = new Map(membership.listsByNode)
  for (const movedNode of movedNodes) {
    if (kind === 'retire') listsByNode.delete(movedNode)
    else listsByNode.set(movedNode, [newList])
  }
  return { ...membership, listsByNode }
}

/** Returns each list that a server may have during the move, once. */
export function listListsDuring({ before, list: newList }: MembershipMove): readonly ServerList[] {
  const allLists = [newList, ...[...before.listsByNode.values()].flat()]
  return allLists.filter((serverList, index) => allLists.findIndex(other => haveSameRoles(other, serverList)) === index)
}

/** Returns the lists with which a server could lead during the move. An observer never does. */
export function listLeaderLists(move: MembershipMove): readonly ServerList[] {
  const membershipsAroundMove = [move.before, applyMove(move.before, move)]
  const listsHeldByVoters = membershipsAroundMove.flatMap(({ listsByNode }) =>
    [...listsByNode].flatMap(([node, possibleLists]) => possibleLists.filter(ownList => isVoter(ownList, node))),
  )
  return listListsDuring(move).filter(list => listsHeldByVoters.some(leaderList => haveSameRoles(leaderList, list)))
}

/** Returns the servers that must not lead when the restarts begin, since nobody follows a leader that its list lacks. */
export const listOutgoingVoters = ({ before: oldState, list: newList }: MembershipMove): readonly NodeName[] =>
  listRunning(oldState).filter(runningNode => isVoter(oldState.list, runningNode) && !isVoter(newList, runningNode))

export const causesOutage = (move: MembershipMove): boolean =>
  move.kind === 'restart' &&
  [...listOutgoingVoters(move), ...move.nodes].some(
    restartingNode => !keepsQuorumWithout(listLeaderLists(move), listRunning(move.before), restartingNode),
  )
