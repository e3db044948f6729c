// Edits a list of servers, and decides what its quorums are.

import type { ListedServer, ServerList } from '../membership-actions.ts'
import { hasGroups, listVoters } from '../server-lines.ts'
import type { NodeName } from '../types.ts'
import { containsQuorum } from './quorum.ts'

export const listNames = (servers: readonly { readonly name: NodeName }[]): readonly NodeName[] =>
  servers.map(({ name }) => name)

export const withoutServer = (list: ServerList, node: NodeName): ServerList => list.filter(({ name }) => name !== node)

export const withServer = (serverList: ServerList, server: ListedServer): ServerList =>
  [...withoutServer(serverList, server.name), server].toSorted((a, b) => a.id - b.id)

export const isVoter = (servers: ServerList, node: NodeName): boolean => listNames(listVoters(servers)).includes(node)

export const isQuorum = (serverList: ServerList, nodes: readonly NodeName[]): boolean =>
  containsQuorum(listVoters(serverList), nodes)

/** True if clients keep their service while `node` restarts, whichever of these lists the leader has. */
export function keepsQuorumWithout(lists: readonly ServerList[], nodes: readonly NodeName[], node: NodeName): boolean {
  const remainingNodes = nodes.filter(name => name !== node)
  return lists.every(serverList => isQuorum(serverList, remainingNodes))
}

/** `doQuorumsOverlap` tries every subset. */
export const maxVoters = 13

/**
 * True if servers with these lists can't form two separate quorums.
 * @param countedFollowers those whose acknowledgements a leader counts even if its list lacks them, as 3.4 does
 */
export function doQuorumsOverlap(lists: readonly ServerList[], countedFollowers: readonly NodeName[] = []): boolean {
  // A leader of 3.4 with groups fails on such an acknowledgement.
  if (lists.some(list => hasGroups(list) && countedFollowers.some(node => !isVoter(list, node)))) return false
  const canCommit = (nodes: readonly NodeName[]): boolean =>
    lists.some(list => {
      if (!nodes.some(leader => isVoter(list, leader))) return false
      const countedNodes = nodes.filter(node => isVoter(list, node) || countedFollowers.includes(node))
      return hasGroups(list) ? isQuorum(list, countedNodes) : 2 * countedNodes.length > listVoters(list).length
    })
  const voterNames = [...new Set(listNames(listVoters(lists.flat())))]
  const voterSubsets = voterNames.reduce<NodeName[][]>((sets, node) => sets.flatMap(set => [set, [...set, node]]), [[]])
  return !voterSubsets.some(side => canCommit(side) && canCommit(voterNames.filter(node => !side.includes(node))))
}
