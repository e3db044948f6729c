// Plays the steps of a plan on a model of ZooKeeper's servers. It shares no code with the planner.

import type { DcosPlan } from '../../../../../src/plan/dcos-plan.ts'
import type { ListedServer, ServerList } from '../../../../../src/plan/server-lines.ts'

export const server = (id: number, role: Partial<ListedServer> = {}): ListedServer => ({
  ...{ name: `zk${id}`, id, host: `zk${id}`, quorumPort: 2888, electionPort: 3888 },
  ...{ isObserver: false, group: 0, weight: 1, ...role },
})

export interface ModelStart {
  readonly list: ServerList
  /** They may come back at any time, with their old list. */
  readonly dead: readonly string[]
  /** Its disk is lost. */
  readonly emptied: string | undefined
  readonly is34: boolean
}

/** A server, with one of the lists that it may have in memory or on its disk. */
type Server = readonly [name: string, list: ServerList]

const ownLine = ([name, list]: Server) => list.find(line => line.name === name)
const votesIn = (list: ServerList, peer: Server) => list.some(line => !line.isObserver && line.id === ownLine(peer)?.id)
const isPlain = (list: ServerList) => list.every(line => line.isObserver || (line.group === 0 && line.weight === 1))

function hasQuorum(list: ServerList, servers: readonly Server[], extraVotes = 0): boolean {
  const balances = new Map<number, number>()
  for (const line of list.filter(({ isObserver, weight }) => !isObserver && weight > 0)) {
    const sign = servers.some(peer => votesIn([line], peer)) ? 1 : -1
    balances.set(line.group, (balances.get(line.group) ?? 2 * extraVotes) + sign * line.weight)
  }
  return 2 * [...balances.values()].filter(balance => balance > 0).length > balances.size
}

/** Only the leader's list counts, since a follower stays when those leave with whom it has joined. */
function canCommit(servers: readonly Server[], { dead, is34 }: ModelStart): boolean {
  // One that comes back must be elected first, and that takes a quorum in the eyes of each voter.
  const isElected = () => servers.every(([, list]) => hasQuorum(list, servers))
  return servers.some(leader => {
    const [name, list] = leader
    if (!servers.every(([, ownList]) => votesIn(ownList, leader)) || (dead.includes(name) && !isElected())) return false
    // Nothing can keep 3.4 from counting a dead server that comes back. The plan says to keep it off.
    const unlisted = servers.filter(
      peer =>
        is34 && ![name, peer[0]].some(one => dead.includes(one)) && votesIn(peer[1], peer) && !votesIn(list, peer),
    )
    if (unlisted.length > 0 && !isPlain(list)) throw new Error(`${name} has groups, and fails on an unlisted follower`)
    return hasQuorum(list, servers, unlisted.length)
  })
}

/**
 * Throws if two quorums are apart, or if one lacks a committed write. Returns the lists at the end.
 * @param shuffle chooses the order of a rollout
 */
export function playPlan(
  plan: DcosPlan,
  start: ModelStart,
  shuffle: <T extends { readonly node: string }>(items: readonly T[]) => readonly T[],
) {
  const lists = new Map(start.list.map(({ name }) => [name, start.list]))
  /** For each write that may have been committed, the servers that have it. */
  let writes: (readonly string[])[] = []
  function visit(when: string): void {
    const subsets = [...lists].reduce<Server[][]>((sets, peer) => sets.flatMap(set => [set, [...set, peer]]), [[]])
    const quorums = subsets.filter(servers => canCommit(servers, start)).map(servers => servers.map(([name]) => name))
    writes = [...new Map([...writes, ...quorums].map(holders => [holders.join(), holders])).values()]
    for (const quorum of quorums) {
      const missed = writes.find(holders => !holders.some(name => quorum.includes(name)))
      if (missed) throw new Error(`after ${when}, ${quorum} are a quorum without any of ${missed}`)
    }
  }

  visit('the start')
  lists.delete(start.emptied ?? '')
  writes = writes.map(holders => holders.filter(name => name !== start.emptied))
  const parts = plan.stages
    .flatMap(stage => stage.parts)
    .flatMap(part => (part.kind === 'rolling' ? shuffle(part.lanes).flatMap(lane => lane.parts) : [part]))
  for (const part of parts) {
    if (part.kind === 'gate' && part.check.type === 'servers-in-sync') {
      const { nodes } = part.check
      writes = writes.map(holders => [...new Set([...holders, ...nodes])].toSorted())
    } else if (part.kind !== 'step') continue
    else if (part.action.type === 'set-server-list') lists.set(part.action.node, part.action.list)
    else if (part.action.type === 'retire-server') lists.delete(part.action.node)
    else if (part.action.type === 'reconfig') {
      // ZooKeeper commits it with a quorum of both lists, and the newer list wins every election.
      for (const name of lists.keys()) lists.set(name, part.action.to)
      writes = []
    }
    visit(part.id)
  }
  return lists
}
