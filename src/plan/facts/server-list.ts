// What follows from the list of servers in zoo.cfg: its quorums, and its lines.
import type { ListedServer, ServerList } from '../membership-actions.ts'
import type { NodeName } from '../types.ts'
import { containsQuorum } from './quorum.ts'

/** The part of a list that decides the quorums. */
export type ServerRoles = readonly Pick<ListedServer, 'id' | 'isObserver' | 'group' | 'weight'>[]

export const listVoters = <S extends ServerRoles[number]>(list: readonly S[]): readonly S[] =>
  list.filter(({ isObserver }) => !isObserver)

export const listNames = (list: readonly { readonly name: NodeName }[]): readonly NodeName[] =>
  list.map(({ name }) => name)

export const withoutServer = (list: ServerList, node: NodeName): ServerList => list.filter(({ name }) => name !== node)

export const withServer = (list: ServerList, server: ListedServer): ServerList =>
  [...withoutServer(list, server.name), server].toSorted((a, b) => a.id - b.id)

export const isVoter = (list: ServerList, node: NodeName): boolean => listNames(listVoters(list)).includes(node)

export const isQuorum = (list: ServerList, nodes: readonly NodeName[]): boolean =>
  containsQuorum(listVoters(list), nodes)

export const hasGroups = (list: ServerRoles): boolean =>
  listVoters(list).some(({ group, weight }) => group !== 0 || weight !== 1)

/** True if clients keep their service while `node` restarts, whichever of these lists the leader has. */
export function keepsQuorumWithout(lists: readonly ServerList[], nodes: readonly NodeName[], node: NodeName): boolean {
  const others = nodes.filter(name => name !== node)
  return lists.every(list => isQuorum(list, others))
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
      const counted = nodes.filter(node => isVoter(list, node) || countedFollowers.includes(node))
      return hasGroups(list) ? isQuorum(list, counted) : 2 * counted.length > listVoters(list).length
    })
  const voters = [...new Set(listNames(listVoters(lists.flat())))]
  const subsets = voters.reduce<NodeName[][]>((sets, node) => sets.flatMap(set => [set, [...set, node]]), [[]])
  return !subsets.some(side => canCommit(side) && canCommit(voters.filter(node => !side.includes(node))))
}

/** Leaves out the hosts, since a server may name itself 0.0.0.0. A server that is alone needs no line. */
export function describeServerRoles(list: ServerRoles): string {
  if (list.length <= 1) return 'no other server'
  const ids = list.map(({ id, isObserver }) => (isObserver ? `${id} (observer)` : id))
  return [`servers ${ids.join(', ')}`, ...[...formatGroupKeys(list)].map(entry => entry.join('='))].join(', ')
}

export const haveSameRoles = (a: ServerRoles, b: ServerRoles): boolean =>
  describeServerRoles(a) === describeServerRoles(b)

export function formatGroupKeys(list: ServerRoles): ReadonlyMap<string, string> {
  const voters = hasGroups(list) ? listVoters(list) : []
  const groups = [...Map.groupBy(voters, ({ group }) => group)]
  return new Map([
    ...groups.map(([group, servers]) => [`group.${group}`, servers.map(({ id }) => id).join(':')] as const),
    ...voters.filter(({ weight }) => weight !== 1).map(({ id, weight }) => [`weight.${id}`, `${weight}`] as const),
  ])
}

export const formatHost = (host: string): string => (host.includes(':') ? `[${host}]` : host)

export function formatServerLine(server: ListedServer): string {
  const { id, host, quorumPort, electionPort, isObserver, clientHost, clientPort } = server
  const clientAddress = clientPort ? `;${clientHost ? `${formatHost(clientHost)}:` : ''}${clientPort}` : ''
  return `server.${id}=${formatHost(host)}:${quorumPort}:${electionPort}${isObserver ? ':observer' : ''}${clientAddress}`
}

export const formatServerList = (list: ServerList): readonly string[] => [
  ...list.map(formatServerLine),
  ...[...formatGroupKeys(list)].map(entry => entry.join('=')),
]
