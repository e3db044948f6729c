// Edits a list of servers, and decides what its quorums are.

import { hasGroups, type ListedServer, listVoters, type ServerList } from '../server-lines.ts'
import type { NodeName } from '../types.ts'
import { containsQuorum } from './quorum.ts'

export const listNames = (servers: readonly { readonly name: NodeName }[]): readonly NodeName[] =>
  servers.map(({ name }) => name)

export const withoutServer = (list: ServerList, node: NodeName): ServerList => list.filter(({ name }) => name !== node)

export const withServer = (serverList: ServerList, addedServer: ListedServer): ServerList =>
  [...withoutServer(serverList, addedServer.name), addedServer].toSorted((a, b) => a.id - b.id)

export const isVoter = (servers: ServerList, node: NodeName): boolean => listNames(listVoters(servers)).includes(node)

export const isQuorum = (serverList: ServerList, presentServerNames: readonly NodeName[]): boolean =>
  containsQuorum(listVoters(serverList), presentServerNames)

/** True if clients keep their service while `node` restarts, whichever of these lists the leader has. */
export function keepsQuorumWithout(lists: readonly ServerList[], online: readonly NodeName[], node: NodeName): boolean {
  const runningWithoutNode = online.filter(runningNode => runningNode !== node)
  return lists.every(serverList => isQuorum(serverList, runningWithoutNode))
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
  const canCommit = (partitionNodes: readonly NodeName[]): boolean =>
    lists.some(list => {
      if (!partitionNodes.some(possibleLeader => isVoter(list, possibleLeader))) return false
      const ackingNodes = partitionNodes.filter(node => isVoter(list, node) || countedFollowers.includes(node))
      return hasGroups(list) ? isQuorum(list, ackingNodes) : 2 * ackingNodes.length > listVoters(list).length
    })
  const voterNames = [...new Set(listNames(listVoters(lists.flat())))]
  const voterSubsets = voterNames.reduce<NodeName[][]>((sets, node) => sets.flatMap(set => [set, [...set, node]]), [[]])
  return !voterSubsets.some(side => canCommit(side) && canCommit(voterNames.filter(node => !side.includes(node))))
}
